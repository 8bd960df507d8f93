/** Each task has its own copy of a captured instance, so a field that keeps data from a row causes a warning. */

import { afterAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";

const LINES = ["id,name", "1,ada", "2,bob", "3,cy"];
const WARNED = { message: expect.stringContaining("its own first value"), details: { warning: "CAPTURE_MODIFIED" } };
const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
afterAll(() => vc.stop());

class Header {
  readonly names: string[];
  constructor(line: string) {
    this.names = line.split(",");
  }
}

class Parser {
  names: string[] | undefined;
  header: Header | undefined;
  indexes: Map<string, number> | null = null;
  nameToIndex: Map<string, number> | null = null;

  keepsHeader(line: string): unknown {
    const cells = line.split(",");
    if (this.names !== undefined) return { [String(this.names[0])]: cells[0] };
    this.names = cells;
    return null;
  }

  keepsInstance(line: string): unknown {
    this.header ??= new Header(line);
    return this.header.names[0];
  }

  fillsIndexes(line: string): unknown {
    if (this.indexes !== null) return this.indexes.get("id");
    this.indexes = new Map();
    for (const [index, name] of line.split(",").entries()) this.indexes.set(name, index);
    return null;
  }

  keepsIndexes(line: string): unknown {
    this.nameToIndex ??= new Map(line.split(",").map((name, index) => [name, index]));
    return this.nameToIndex.get("id");
  }
}

class ParserWithDefaults {
  names: string[] | undefined;
  pattern: RegExp | undefined;
  readonly line = "id,name";

  computesNames(line: string): unknown {
    if (this.names === undefined) {
      const names = this.line.split(",");
      this.names = names;
    }
    return [this.names[0], line];
  }

  compilesPattern(line: string, source = ","): unknown {
    this.pattern ??= new RegExp(source);
    return line.split(this.pattern);
  }
}

class PrivateParser {
  readonly #separator: string;
  #names: string[] | undefined;
  #header: Header | undefined;
  #defaults: string[] | undefined;
  #widths: Map<string, number> | undefined;
  cells: string[] | undefined;
  first: string | undefined;
  readonly setsInConstructorArrow: (line: string) => unknown;

  constructor(separator: string, defaults?: string[]) {
    this.#separator = separator;
    this.#defaults = defaults;
    this.setsInConstructorArrow = (line) => {
      this.first ??= line;
      return this.first;
    };
  }

  readonly setsInArrow = (line: string): unknown => {
    this.cells ??= line.split(this.#separator);
    return this.cells[0];
  };

  setsPrivateField(line: string): unknown {
    this.#names ??= line.split(this.#separator);
    return this.#names[0];
  }

  setsInPrivateMethod(line: string): unknown {
    if (this.#header === undefined) this.#readHeader(line);
    return this.#header?.names[0];
  }

  #readHeader(line: string): void {
    this.#header = new Header(line);
  }

  /** The constructor stores an argument in this field, but it does not run in a task. */
  computesDefaults(line: string): unknown {
    this.#defaults ??= ["id", "name"];
    return [this.#defaults[0], line];
  }

  /** The parameter of the callback is not an argument of the method. */
  readonly computesWidths = (line: string): unknown => {
    if (this.#widths === undefined) {
      this.#widths = new Map();
      ["id", "name"].forEach((name) => void this.#widths?.set(name, name.length));
    }
    return [this.#widths.get("name"), line];
  };
}

describe("a class with private members and arrow functions", () => {
  const methods = ["setsPrivateField", "setsInPrivateMethod", "setsInArrow", "setsInConstructorArrow"] as const;
  it.each(methods)("warns in %s", async (method) => {
    const parser = new (class extends PrivateParser {
      readonly #names = ["a field of the same name"];
      readonly names = this.#names;
    })(",");
    const rows = vc.parallelize(LINES, 2).map((line) => parser[method](line));
    await expect(rows.collect()).rejects.toMatchObject(WARNED);
  });

  it.each(["computesDefaults", "computesWidths"] as const)("agrees with arrays in %s", async (method) => {
    const parser = new PrivateParser(",");
    const parse = (line: string) => parser[method](line);
    expect(await vc.parallelize(LINES, 2).map(parse).collect()).toEqual(LINES.map(parse));
  });
});

class SectionParser {
  section: string | null = null;
  separator: string | undefined;
  column: number | undefined;
  first: string | undefined;
  second: string | undefined;
  table: Set<string> | undefined;
  other: Record<string, number> | undefined;
  isReady: boolean | undefined;

  selectsWithIf(line: string): unknown {
    if (line.startsWith("id")) this.section = "users";
    return this.section;
  }

  selectsWithSwitch(line: string): unknown {
    if (this.separator !== undefined) return this.separator;
    switch (line[2]) {
      case ",":
        this.separator = ",";
        break;
      default:
        this.separator = ";";
    }
    return null;
  }

  findsColumn(line: string): unknown {
    const cells = line.split(",");
    for (let i = 0; i < cells.length; i++) {
      if (cells[i] === "name") this.column = i;
    }
    return cells[this.column ?? 0];
  }

  destructures(line: string): unknown {
    if (this.first === undefined) [this.first, this.second] = line.split(",");
    return this.second;
  }

  computesForSomeRows(line: string): unknown {
    if (line.includes("a")) this.table ??= new Set(["1,ada"]);
    return line.includes("a") && this.table?.has(line);
  }

  computesUnlessReady(line: string): unknown {
    if (line !== "" && this.isReady !== true) {
      this.table = new Set(["1,ada"]);
      this.isReady = true;
    }
    return this.table?.has(line);
  }

  reusesNameOfParameter(line: string): unknown {
    this.table ??= new Set(["1,ADA"].map((line) => line.toLowerCase()));
    this.other ??= { line: 1 };
    return [this.table.has(line), this.other.line];
  }
}

describe("a field whose value a row selects", () => {
  it.each(["selectsWithIf", "selectsWithSwitch", "findsColumn", "destructures"] as const)(
    "warns in %s",
    async (method) => {
      const parser = new SectionParser();
      const rows = vc.parallelize(LINES, 2).map((line) => parser[method](line));
      await expect(rows.collect()).rejects.toMatchObject(WARNED);
    },
  );

  const constant = ["computesForSomeRows", "computesUnlessReady", "reusesNameOfParameter"] as const;
  it.each(constant)("agrees with arrays in %s", async (method) => {
    const parser = new SectionParser();
    const parse = (line: string) => parser[method](line);
    expect(await vc.parallelize(LINES, 2).map(parse).collect()).toEqual(LINES.map(parse));
  });
});

describe("a field that is set on first use", () => {
  const methods = ["keepsHeader", "keepsInstance", "keepsIndexes", "fillsIndexes"] as const;
  it.each(methods)("warns in the inherited method %s", async (method) => {
    const parser = new (class extends Parser {})();
    const rows = vc.parallelize(LINES, 2).map((line) => parser[method](line));
    await expect(rows.collect()).rejects.toMatchObject(WARNED);
  });

  it("warns if the function sets it", async () => {
    const parser = new ParserWithDefaults();
    const rows = vc.parallelize(LINES, 2).map((line) => {
      parser.names ??= line.split(",");
      return parser.names[0];
    });
    await expect(rows.collect()).rejects.toMatchObject(WARNED);
  });

  it.each(["computesNames", "compilesPattern"] as const)("agrees with arrays in %s", async (method) => {
    const parser = new ParserWithDefaults();
    const parse = (line: string) => parser[method](line);
    expect(await vc.parallelize(LINES, 2).map(parse).collect()).toEqual(LINES.map(parse));
  });
});

it("does not take a property in a lazy table for the parameter of the same name", async () => {
  const users = [{ id: 1, name: "ada" }];
  let names: Map<number, string> | undefined;
  const nameOf = (id: number) => {
    names ??= new Map(users.map((user) => [user.id, user.name]));
    return names.get(id);
  };
  expect(await vc.parallelize([1, 1], 2).map(nameOf).collect()).toEqual(["ada", "ada"]);
});
