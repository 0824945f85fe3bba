import { lineReader } from '../lockstep/wire-format.ts'

const { readSync, writeSync } = process.getBuiltinModule('node:fs')
const { StringDecoder } = process.getBuiltinModule('node:string_decoder')

const descriptor = 3
// The adapter replaces both for the program.
const real = { kill: process.kill.bind(process), pid: process.pid }

/** This process's connection to its parent. Its calls block, so nothing runs while it waits. */
export class BlockingPipe {
  readonly #buffer = Buffer.allocUnsafe(65_536)
  readonly #decoder = new StringDecoder()
  readonly #lines: string[] = []
  readonly #parse = lineReader((line) => this.#lines.push(line))

  readLine(): string {
    while (this.#lines.length === 0) {
      const length = readSync(descriptor, this.#buffer, 0, this.#buffer.length, null)
      if (length === 0) killProcess()
      this.#parse(this.#decoder.write(this.#buffer.subarray(0, length)))
    }
    return this.#lines.shift()!
  }

  write(text: string): void {
    const length = Buffer.byteLength(text)
    // Only a signal makes a blocking write fall short.
    for (let sent = writeSync(descriptor, text); sent < length; )
      sent += writeSync(descriptor, Buffer.from(text), sent)
  }
}

/** Unlike `process.exit`, a signal runs none of the program's handlers. */
export function killProcess(): never {
  for (;;) real.kill(real.pid, 'SIGKILL')
}
