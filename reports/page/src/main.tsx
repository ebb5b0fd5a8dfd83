import { render } from 'preact';
import { App } from './shell/App';
import { followScreen } from './state/screen';
import { report, start } from './state/session';
import './styles/base.css';
import './styles/shell.css';
import './styles/diagram.css';
import './styles/panels.css';
import './styles/phone.css';
import './styles/print.css';

followScreen();
start().catch(report);
// A canvas does not redraw its text when a font arrives.
Promise.allSettled([...document.fonts].map((font) => font.load())).then(() => {
  const root = document.getElementById('page') as HTMLElement;
  root.replaceChildren();
  render(<App />, root);
});
