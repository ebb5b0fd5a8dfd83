// Writes a small SQLite file in which every table is one leaf page (sqlite.org/fileformat2.html).
// SQLite itself would add some 300 kB to every page.
import { EngineError } from './types';

/** Numbers are integers. */
export type Row = (string | number | bigint | null)[];

export interface Schema {
  applicationId: number;
  userVersion: number;
  /** Tables and indexes. A table that has an index must stay empty. */
  trees: { type: string; name: string; table: string; sql: string | null }[];
  views: { name: string; sql: string }[];
}

const PAGE_BYTES = 32768;
const HEADER_BYTES = 100;
const TABLE_LEAF = 13;
const INDEX_LEAF = 10;
const encoder = new TextEncoder();

function bigEndian(value: number | bigint, size: number): number[] {
  return Array.from({ length: size }, (_, i) =>
    Number((BigInt(value) >> BigInt(8 * (size - 1 - i))) & 255n),
  );
}

/** Seven bits in a byte, but eight in a ninth one. */
function varint(value: number | bigint): number[] {
  const long = BigInt(value) >> 56n > 0n;
  const bytes = [Number(BigInt(value) & (long ? 255n : 127n))];
  for (
    let rest = BigInt(value) >> (long ? 8n : 7n);
    long ? bytes.length < 9 : rest > 0n;
    rest >>= 7n
  ) {
    bytes.unshift(Number(rest & 127n) | 128);
  }
  return bytes;
}

/** Section 2.1. The header's size takes one byte, since rows have few columns. */
function record(row: Row): number[] {
  const fields = row.map((value) => {
    if (value === null) return { type: 0, bytes: [] };
    if (typeof value !== 'string') return { type: 6, bytes: bigEndian(value, 8) };
    const bytes = [...encoder.encode(value)];
    return { type: 13 + 2 * bytes.length, bytes };
  });
  const types = fields.flatMap(({ type }) => varint(type));
  return [types.length + 1, ...types, ...fields.flatMap(({ bytes }) => bytes)];
}

/** Section 1.6. The rest of a long row goes to overflow pages, which are added to `pages`. */
function tableCell(pages: Uint8Array[], rowid: number | bigint, row: Row): number[] {
  const payload = record(row);
  const start = [...varint(payload.length), ...varint(rowid)];
  const localMax = PAGE_BYTES - 35;
  if (payload.length <= localMax) return [...start, ...payload];
  const localMin = Math.floor(((PAGE_BYTES - 12) * 32) / 255) - 23;
  const chunk = PAGE_BYTES - 4;
  const wanted = localMin + ((payload.length - localMin) % chunk);
  const local = wanted <= localMax ? wanted : localMin;
  const cell = [...start, ...payload.slice(0, local), ...bigEndian(pages.length + 1, 4)];
  for (let at = local; at < payload.length; at += chunk) {
    const next = at + chunk < payload.length ? pages.length + 2 : 0;
    pages.push(Uint8Array.from([...bigEndian(next, 4), ...payload.slice(at, at + chunk)]));
  }
  return cell;
}

function leafPage(type: number, cells: number[][], offset = 0): Uint8Array {
  const page = new Uint8Array(PAGE_BYTES);
  let at = PAGE_BYTES;
  const pointers = cells.flatMap((cell) => {
    at -= cell.length;
    if (at < offset + 8 + 2 * cells.length)
      throw new EngineError('This run is too large to record here; use "fallacy run --out".');
    page.set(cell, at);
    return bigEndian(at, 2);
  });
  page.set(
    [type, 0, 0, ...bigEndian(cells.length, 2), ...bigEndian(at, 2), 0, ...pointers],
    offset,
  );
  return page;
}

function tablePage(pages: Uint8Array[], sql: string, rows: Row[]): Uint8Array {
  if (sql.endsWith('without rowid')) {
    return leafPage(
      INDEX_LEAF,
      rows.map(record).map((payload) => [...varint(payload.length), ...payload]),
    );
  }
  const keyed = sql.includes('integer primary key');
  return leafPage(
    TABLE_LEAF,
    rows.map((row, i) =>
      keyed
        ? tableCell(pages, BigInt(row[0] ?? 0), [null, ...row.slice(1)])
        : tableCell(pages, i + 1, row),
    ),
  );
}

/** Rows must be in the order of their primary keys, which must be the first columns. */
export function writeDatabase(schema: Schema, rows: Record<string, Row[]>): Uint8Array {
  const pages: Uint8Array[] = [new Uint8Array()];
  const objects = [
    ...schema.trees.map(({ type, name, table, sql }) => {
      const root =
        type === 'table' && sql
          ? tablePage(pages, sql, rows[name] ?? [])
          : leafPage(INDEX_LEAF, []);
      return [type, name, table, pages.push(root), sql];
    }),
    ...schema.views.map(({ name, sql }) => ['view', name, name, 0, sql]),
  ];
  pages[0] = leafPage(
    TABLE_LEAF,
    objects.map((row, i) => tableCell(pages, i + 1, row)),
    HEADER_BYTES,
  );
  const file = new Uint8Array(pages.length * PAGE_BYTES);
  for (const [i, page] of pages.entries()) file.set(page, i * PAGE_BYTES);
  // Section 1.3.
  file.set([
    ...encoder.encode('SQLite format 3\0'),
    ...bigEndian(PAGE_BYTES, 2),
    1,
    1,
    0,
    64,
    32,
    32,
  ]);
  const header = new DataView(file.buffer);
  header.setUint32(28, pages.length);
  header.setUint32(44, 4); // The schema format.
  header.setUint32(56, 1); // UTF-8
  header.setUint32(60, schema.userVersion);
  header.setUint32(68, schema.applicationId);
  return file;
}
