import { open, readFile } from 'node:fs/promises'
import { hasMistake } from './catalog.ts'
import { createMutex } from './mutex.ts'
import { syncDirectory } from './sync-directory.ts'

/** Opens a file in the working directory that has one JSON entry per line. */
export async function openLog<Entry>(name: string) {
  const file = await open(name, 'a')
  const read = async () => parse<Entry>(await readFile(name, 'utf8'))
  const { entries, validBytes } = await read()
  // Otherwise the next entry would continue a torn line.
  await file.truncate(validBytes)
  await file.sync()
  await syncDirectory()
  const exclusively = createMutex()
  return {
    recovered: entries,
    read: async () => (await read()).entries,
    append: (entry: Entry) =>
      exclusively(async () => {
        await file.appendFile(`${JSON.stringify(entry)}\n`)
        if (!hasMistake('no-fsync')) await file.sync()
      }),
  }
}

function parse<Entry>(text: string): { entries: Entry[]; validBytes: number } {
  const lines = text.split('\n')
  if (hasMistake('torn-line')) {
    const entries = lines.filter(Boolean).map((line): Entry => JSON.parse(line))
    return { entries, validBytes: Buffer.byteLength(text) }
  }
  const entries: Entry[] = []
  let validBytes = 0
  for (const line of lines.slice(0, -1)) {
    try {
      entries.push(JSON.parse(line))
    } catch {
      // Only the last append can be damaged, and that append was not acknowledged.
      break
    }
    validBytes += Buffer.byteLength(line) + 1
  }
  return { entries, validBytes }
}
