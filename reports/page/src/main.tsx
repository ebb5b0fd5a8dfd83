import { render } from 'preact';

render(<h1>Fallacy</h1>, document.getElementById('page') as HTMLElement);
