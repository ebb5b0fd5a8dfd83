// The script of a report.
import { readLink } from './link/link';
import { App } from './shell/App';
import { mount } from './shell/mount';

mount(<App />, readLink);
