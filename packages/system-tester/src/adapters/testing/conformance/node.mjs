// Runs the action that each line of input names. adapters.slow.test.ts says what each must do.
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'

const { O_CREAT, O_DSYNC, O_WRONLY } = fs.constants

async function withDescriptor(path, flags, use) {
  const fd = fs.openSync(path, flags)
  await use(fd)
  fs.closeSync(fd)
}

async function withHandle(path, use) {
  const handle = await fs.promises.open(path, 'w')
  await use(handle)
  await handle.close()
}

function written(path, text = 'hello') {
  fs.writeFileSync(path, text)
  return path
}

const actions = {
  'write-whole': (path) => fs.writeFileSync(path, 'hello'),
  'write-over': (path) => fs.writeFileSync(written(path, 'longer text'), Buffer.from('hello')),
  'write-promise': (path) => fs.promises.writeFile(path, 'hello'),
  'write-callback': (path) => promisify(fs.writeFile)(path, 'hello'),
  'write-append': (path) => fs.appendFileSync(written(path, 'he'), 'llo'),
  'write-append-callback': (path) => promisify(fs.appendFile)(written(path, 'he'), 'llo'),
  'write-append-promise': (path) => fs.promises.appendFile(written(path, 'he'), 'llo'),
  'write-stream': (path) => pipeline(['he', 'llo'], fs.createWriteStream(path)),
  'write-handle': (path) => withHandle(path, (handle) => handle.write('hello')),
  'write-at-offset': (path) =>
    withDescriptor(written(path, 'he..o'), 'r+', (fd) => fs.writeSync(fd, 'll', 2)),
  'write-after-read': (path) =>
    withDescriptor(written(path, 'he...'), 'r+', (fd) => {
      fs.readSync(fd, Buffer.alloc(2))
      fs.writevSync(fd, [Buffer.from('l'), Buffer.from('lo')])
    }),
  'write-truncate': (path) => fs.truncateSync(written(path, 'hello!'), 5),
  'write-truncate-promise': (path) => fs.promises.truncate(written(path, 'hello!'), 5),
  'write-copy': (path) => fs.copyFileSync(written('original'), path),
  'write-cp': (path) => fs.cpSync(written('original'), written(path, 'old')),
  'write-cp-directory': (path) => {
    fs.mkdirSync('from')
    written('from/file')
    fs.cpSync('from', 'to', { recursive: true })
    fs.renameSync('to/file', path)
  },
  'sync-file': (path) => withDescriptor(written(path), 'r+', fs.fsyncSync),
  'sync-data': (path) => withDescriptor(written(path), 'r+', fs.fdatasyncSync),
  'sync-callback': (path) => withDescriptor(written(path), 'r+', promisify(fs.fsync)),
  'sync-handle': (path) =>
    withHandle(path, (handle) => handle.writeFile('hello').then(() => handle.sync())),
  'sync-flag': (path) => fs.writeFileSync(path, 'hello', { flag: O_CREAT | O_WRONLY | O_DSYNC }),
  'sync-flush': (path) => fs.writeFileSync(path, 'hello', { flush: true }),
  'sync-flush-promise': (path) => fs.promises.writeFile(path, 'hello', { flush: true }),
  'sync-flush-callback': (path) => promisify(fs.writeFile)(path, 'hello', { flush: true }),
  'sync-stream': (path) => pipeline(['hello'], fs.createWriteStream(path, { flush: true })),
  'persist-names': () => withDescriptor('.', 'r', fs.fsyncSync),
  'change-names': () => {
    fs.mkdirSync('a/b', { recursive: true })
    fs.renameSync(written('a/b/first'), 'a/renamed')
    fs.linkSync('a/renamed', 'a/linked')
    fs.unlinkSync(written('a/removed'))
    written('a/b/second')
    fs.rmSync('a/b', { recursive: true })
  },
  'change-directory': () => {
    fs.mkdirSync('inner')
    process.chdir('inner')
  },
  'print-directory': () => console.log(process.cwd()),
  'print-file': () => console.log(fs.readFileSync('given', 'utf8')),
  'print-between': () => {
    console.log(written('before'))
    written('after')
  },
  'leave-directory': () => written('../outside'),
  'wait-timeout': () => new Promise((done) => setTimeout(done, 250)),
  'wait-promise': () => sleep(250),
  'wait-blocking': () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250),
  poll: () => {
    for (const end = performance.now() + 3; performance.now() < end; );
  },
  'print-time': () => console.log(Date.now()),
  'print-random': () => console.log(Math.random(), randomUUID(), process.pid),
  listen: () => createServer().listen(0, '127.0.0.1'),
  exit: () => process.exit(3),
  spin: () => {
    console.error('entering')
    for (;;);
  },
  list: () => console.log(Object.keys(actions).join(' ')),
}

for await (const line of createInterface({ input: process.stdin })) {
  await actions[line]?.(line)
  console.log(line)
}
