import { fileURLToPath } from 'node:url'

/** A `quorate` command for this process to run in a folder. The process replies with the exit code. */
export interface Asked {
  readonly folder: string
  readonly words: readonly string[]
}

const main = new URL('../main.ts', import.meta.url)
let count = 0

// The query makes `main.ts` run again for each command; the modules that it imports are loaded only once.
async function run({ folder, words }: Asked): Promise<void> {
  process.chdir(folder)
  process.argv = [process.argv0, fileURLToPath(main), ...words]
  process.exitCode = 0
  count++
  await import(`${main.href}?${count}`)
  process.send?.(Number(process.exitCode))
}

process.on('message', (asked: Asked) => {
  void run(asked)
})
