import fs from 'node:fs'
import fsp from 'node:fs/promises'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { errorCodeOf } from '../recording.mjs'

const flush = { flush: true }
let files = 0

/** Writes a new file in some way, and gives its contents. */
const written = (write) => async () => {
  const path = `file-${++files}`
  await write(path)
  return fs.readFileSync(path, 'utf8')
}

async function withHandle(path, flags, use) {
  const handle = await fsp.open(path, flags)
  await use(handle)
  await handle.close()
}

/** Whether the times of a new file are close to the clock. A file system's clock may be coarse. */
const hasCurrentTimes = (statOf) => async () => {
  const path = `file-${++files}`
  fs.writeFileSync(path, 'text')
  const { mtime, mtimeMs, ctimeMs, atimeMs } = await statOf(path)
  return [mtime, mtimeMs, ctimeMs, atimeMs].map((ms) => Math.abs(Number(ms) - Date.now()) < 60_000)
}

export const deterministic = {
  writeFileSync: written((path) => fs.writeFileSync(path, 'text', flush)),
  'writeFile with a callback': written((path) => promisify(fs.writeFile)(path, 'text', flush)),
  'writeFile with a promise': written((path) => fsp.writeFile(path, 'text', flush)),
  'appendFile in synchronous mode': written((path) => fsp.appendFile(path, 'text', { flag: 'as' })),
  'a write stream': written((path) =>
    pipeline(Readable.from(['one', 'two']), fs.createWriteStream(path, flush)),
  ),
  'a read stream into the stream of a handle': written(async (path) => {
    fs.writeFileSync('source', 'several chunks')
    const source = fs.createReadStream('source', { highWaterMark: 4 })
    await pipeline(source, (await fsp.open(path, 'w')).createWriteStream())
  }),
  writev: written((path) =>
    withHandle(path, 'w', async (handle) => {
      await handle.writev([Buffer.from('one'), Buffer.from('two')])
      await handle.datasync()
    }),
  ),
  'a write continues where a read has ended': written(async (path) => {
    fs.writeFileSync(path, 'one')
    await withHandle(path, 'r+', async (handle) => {
      await handle.readFile()
      await handle.write('two')
    })
  }),
  'a write to a file that was renamed while open': written((path) =>
    withHandle('temporary', 'w', async (handle) => {
      await fsp.rename('temporary', path)
      await handle.writeFile('text')
      await handle.sync()
    }),
  ),
  'truncate, copy and link': written(async (path) => {
    await fsp.writeFile('long', 'text and more')
    await fsp.truncate('long', 4)
    await fsp.copyFile('long', 'copy')
    await fsp.link('copy', path)
  }),

  async 'a directory is made, synced, listed and removed'() {
    await fsp.mkdir('outer/inner', { recursive: true })
    await fsp.writeFile('outer/inner/file', '')
    await withHandle('outer', 'r', (handle) => handle.sync())
    const names = await fsp.readdir('outer', { recursive: true })
    await fsp.rm('outer', { recursive: true })
    return [names.sort(), fs.existsSync('outer')]
  },

  errors: async () => [
    await errorCodeOf(() => fsp.readFile('missing')),
    await errorCodeOf(() => promisify(fs.rename)('missing', 'other')),
    await errorCodeOf(() => fsp.mkdir('.')),
    await errorCodeOf(() => fsp.writeFile('.', '')),
    await errorCodeOf(() => promisify(fs.fsync)(1_000_000)),
  ],

  async 'a path through a file fails in the callback'() {
    fs.writeFileSync('plain', '')
    return await new Promise((resolve) => fs.unlink('plain/below', ({ code }) => resolve(code)))
  },

  'a bad encoding throws at once, and leaves the file as it is'() {
    fs.writeFileSync('encoded', 'kept')
    try {
      return fs.writeFile('encoded', 'text', 'no-such-encoding', () => {})
    } catch ({ code }) {
      return [code, fs.readFileSync('encoded', 'utf8')]
    }
  },

  async 'a sync has no result, and leaves the times of a new directory as they are'() {
    fs.mkdirSync('outer/inner', { recursive: true })
    const { mtimeMs } = fs.statSync('outer')
    const handle = await fsp.open('outer')
    const results = [fs.fsyncSync(handle.fd), await handle.sync()]
    await handle.close()
    return [results, fs.statSync('outer').mtimeMs === mtimeMs]
  },

  'the times of statSync': hasCurrentTimes((path) => fs.statSync(path)),
  'the times of stat with a callback': hasCurrentTimes((path) => promisify(fs.stat)(path)),
  'the times of lstat as big integers': hasCurrentTimes((path) =>
    fsp.lstat(path, { bigint: true }),
  ),

  async 'utimes sets the time of modification, and a write replaces it'() {
    fs.writeFileSync('dated', '')
    await fsp.utimes('dated', 1_000, 2_000)
    const { mtimeMs } = fs.statSync('dated')
    fs.appendFileSync('dated', 'text')
    return [mtimeMs, Math.abs(fs.statSync('dated').mtimeMs - Date.now()) < 60_000]
  },

  'utimes sets the time of access'() {
    fs.writeFileSync('accessed', '')
    fs.utimesSync('accessed', 1_000, 2_000)
    return fs.statSync('accessed').atimeMs
  },
}
