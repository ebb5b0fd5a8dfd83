import { render, type VNode } from 'preact';
import { followScreen } from '../state/screen';
import { report, start } from '../state/session';
import '../styles/base.css';
import '../styles/shell.css';
import '../styles/diagram.css';
import '../styles/panels.css';
import '../styles/phone.css';
import '../styles/print.css';

export function mount(page: VNode, read: Parameters<typeof start>[0]) {
  followScreen();
  start(read).catch(report);
  // A canvas does not redraw its text when a font arrives.
  Promise.allSettled([...document.fonts].map((font) => font.load())).then(() => {
    const root = document.getElementById('page') as HTMLElement;
    root.replaceChildren();
    render(page, root);
  });
}
