// Events as people write them, `Reading {room: "lab", celsius: 31.5}`, or as JSON, as the engine takes them. Times before events (`@5s`, `BATCH 100`) are
// left out: what is sent happens now.

export interface Event {
  event_type: string;
  fields: Record<string, unknown>;
}

/** One event a line; lines that are empty or comments are none. Throws an Error that names the line. */
export function eventsIn(text: string): Event[] {
  return text.split('\n').flatMap((line, i) => {
    const written = line.trim().replace(/^@\S+\s+/, '');
    if (written === '' || /^(#|\/\/|BATCH\b)/.test(written)) return [];
    try {
      return [written.startsWith('{') ? ofJson(written) : new Reader(written).event()];
    } catch (error) {
      throw new Error(`line ${i + 1}: ${(error as Error).message}`);
    }
  });
}

function ofJson(text: string): Event {
  const { event_type, type, fields, data, timestamp: _, ...others } = JSON.parse(text) as Record<string, unknown>;
  const name = event_type ?? type;
  if (typeof name !== 'string') throw new Error('expected an event with `event_type`');
  return { event_type: name, fields: (fields ?? data ?? others) as Record<string, unknown> };
}

class Reader {
  private at = 0;
  constructor(private readonly text: string) {}

  event(): Event {
    const event_type = this.match(/[^\s({][^({]*/y, 'an event type').trim();
    let fields: Record<string, unknown>;
    if (this.text[this.at] === '(') {
      fields = Object.fromEntries(this.list('(', ')', () => this.value()).map((value, i) => [`field_${i}`, value]));
    } else {
      fields = this.map();
    }
    this.match(/\s*;*\s*((#|\/\/).*)?$/y, 'the end of the line');
    return { event_type, fields };
  }

  private match(shape: RegExp, expected: string): string {
    shape.lastIndex = this.at;
    const found = shape.exec(this.text);
    if (!found) throw new Error(`expected ${expected}, found ${this.at < this.text.length ? `\`${this.text.slice(this.at, this.at + 20)}\`` : 'the end of the line'}`);
    this.at += found[0].length;
    return found[0];
  }

  private list<Item>(open: string, close: string, item: () => Item): Item[] {
    const items: Item[] = [];
    this.match(new RegExp(`\\s*\\${open}\\s*`, 'y'), `\`${open}\``);
    while (this.text[this.at] !== close) {
      items.push(item());
      this.match(new RegExp(`\\s*(,\\s*|(?=\\${close}))`, 'y'), `\`,\` or \`${close}\``);
    }
    ++this.at;
    return items;
  }

  private map(): Record<string, unknown> {
    return Object.fromEntries(
      this.list('{', '}', () => {
        const name = this.match(/"(?:[^"\\]|\\.)*"|[^\s:{},]+/y, 'a field name');
        this.match(/\s*:\s*/y, '`:`');
        return [name.startsWith('"') ? (JSON.parse(name) as string) : name, this.value()];
      }),
    );
  }

  private value(): unknown {
    const first = this.text[this.at];
    if (first === '{') return this.map();
    if (first === '[') return this.list('[', ']', () => this.value());
    if (first === '"' || first === "'") {
      const text = this.match(first === '"' ? /"(?:[^"\\]|\\.)*"/y : /'(?:[^'\\]|\\.)*'/y, 'a closing quote').slice(1, -1);
      return text.replace(/\\([nt"'\\])/g, (_, mark: string) => ({ n: '\n', t: '\t' })[mark] ?? mark);
    }
    const word = this.match(/[^,\]})]+/y, 'a value').trim();
    if (word === 'true' || word === 'false') return word === 'true';
    if (word === 'null' || word === 'nil') return null;
    return /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$/.test(word) ? Number(word) : word;
  }
}
