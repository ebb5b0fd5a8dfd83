// The colours of both themes, for canvases, exported pictures and (as variables) the style sheets.
// Blue means leadership, amber an election, red a failure. Each also has its own shape.

export const LIGHT = {
  background: '#fcfcfa',
  panel: '#f0efea',
  text: '#1c2024',
  secondary: '#62676c',
  grid: '#e3e2dc',
  follower: '#c9c8c2',
  leader: '#1f5f99',
  candidate: '#d98a00',
  amber: '#a06400',
  failure: '#bb3e0b',
  success: '#9fb3b0',
  fault: '#f6e9e1',
  message: '#7f93a6',
  term0: '#cbdcec',
  term1: '#f1dfb8',
  term2: '#cbe3d6',
  term3: '#e2d5ea',
};

export type Palette = typeof LIGHT;
export type Colour = keyof Palette;

export const DARK: Palette = {
  background: '#15181b',
  panel: '#22262a',
  text: '#e9e7e2',
  secondary: '#a3a6a8',
  grid: '#2b3035',
  follower: '#444a50',
  leader: '#629fd6',
  candidate: '#f6cf6b',
  amber: '#f6cf6b',
  failure: '#f0764c',
  success: '#4f6f6b',
  fault: '#2e2320',
  message: '#71879b',
  term0: '#29435b',
  term1: '#554622',
  term2: '#27493b',
  term3: '#483655',
};

export const FONT = 'Inter, system-ui, sans-serif';
