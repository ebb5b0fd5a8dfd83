import { serve } from './backend';

const handle = serve((reply, transfer = []) => postMessage(reply, { transfer }));
addEventListener('message', (event) => handle(event.data));
