import { FONT, type Palette } from '../../styles/palette';
import type { Paint, Point, Rectangle, Surface, Type } from './surface';

type Attributes = Record<string, string | number | undefined>;

const round = (value: number) => Math.round(value * 100) / 100;

const escaped = (text: string) =>
  text
    .replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, ' ')
    .replace(/[<>&"]/g, (c) => `&#${c.charCodeAt(0)};`);

function element(name: string, attributes: Attributes, content = ''): string {
  const pairs = Object.entries(attributes).map(([key, value]) =>
    value === undefined ? '' : ` ${key}="${typeof value === 'number' ? round(value) : value}"`,
  );
  return `<${name}${pairs.join('')}>${content}</${name}>\n`;
}

/** Collects SVG 1.1 without style sheets, which presentation programs can import. */
export class SvgSurface implements Surface {
  private body = '';
  private clipCount = 0;

  constructor(private readonly palette: Palette) {}

  paths = (paths: Point[][], paint: Paint) => {
    const d = paths.map((path) => `M${path.flat().map(round).join(' ')}`).join('');
    if (d) this.body += element('path', { d, ...this.attributes(paint) });
  };

  box = ([x, y, width, height]: Rectangle, paint: Paint) => {
    this.body += element('rect', {
      x,
      y,
      width,
      height,
      rx: paint.radius,
      ...this.attributes(paint),
    });
  };

  text = (text: string, [x, y]: Point, { colour, size, bold, align, halo }: Type) => {
    const type = {
      x,
      y: y + 0.35 * size,
      'font-size': size,
      'font-weight': bold ? 600 : undefined,
      'text-anchor': align === 'center' ? 'middle' : align,
    };
    const write = (paint: Paint) =>
      element('text', { ...type, ...this.attributes(paint) }, escaped(text));
    if (halo) this.body += write({ stroke: 'background', width: 3 });
    this.body += write({ fill: colour });
  };

  clip = ([x, y, width, height]: Rectangle, draw: () => void) => {
    const id = `clip${this.clipCount++}`;
    this.body += element('clipPath', { id }, element('rect', { x, y, width, height }));
    this.group(`clip-path="url(#${id})"`, draw);
  };

  translate([x, y]: Point, draw: () => void) {
    this.group(`transform="translate(${round(x)} ${round(y)})"`, draw);
  }

  /** The text of the file. */
  finish(title: string, width: number, height: number): string {
    const viewBox = `0 0 ${round(width)} ${round(height)}`;
    const background = element('rect', { width, height, fill: this.palette.background });
    return element(
      'svg',
      { xmlns: 'http://www.w3.org/2000/svg', width, height, viewBox, 'font-family': FONT },
      element('title', {}, escaped(title)) + background + this.body,
    );
  }

  private group(attribute: string, draw: () => void) {
    this.body += `<g ${attribute}>\n`;
    draw();
    this.body += '</g>\n';
  }

  private attributes({ fill, stroke, width, dash, alpha }: Paint): Attributes {
    return {
      fill: fill ? this.palette[fill] : 'none',
      stroke: stroke && this.palette[stroke],
      'stroke-width': width,
      'stroke-dasharray': dash?.join(' '),
      opacity: alpha,
    };
  }
}
