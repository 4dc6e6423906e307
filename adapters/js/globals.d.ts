// The parts of Node.js that wire.mjs uses. With these, tsc needs no package of types.

interface Output {
  write(text: string): boolean;
}

declare const process: {
  stdin: { setEncoding(name: string): AsyncIterable<string> };
  stdout: Output;
  stderr: Output;
  on(event: "unhandledRejection", listener: (cause: unknown) => void): void;
  exit(status: number): never;
};
declare const console: { error(...values: unknown[]): void };
declare function setImmediate(callback: (value: unknown) => void): unknown;
