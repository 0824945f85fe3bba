import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { commandFor, programOf, transcriptOf } from '../testing/scripted-node.ts'

/** Set this to try another version. */
const python = process.env.QUORATE_PYTHON ?? 'python3'
const pythonFound = spawnSync(python, ['--version']).status === 0

const prepare = (text: string) =>
  programOf(commandFor('node.py', `#!/usr/bin/env -S ${python} -u\n${text}`))

const run = async (text: string, inputs: Record<number, string> = {}) =>
  await transcriptOf(await prepare(text), inputs)

describe.skipIf(!pythonFound)('Python (needs python3)', () => {
  test('threads, queues, executors and clocks follow virtual time', async () => {
    const transcript = await run(`
import concurrent.futures, datetime, logging, queue, threading, time
threading.Timer(0.25, print, ["timer"]).start()
jobs = queue.Queue()
try: jobs.get(timeout=0.1)
except queue.Empty: print("empty")
with concurrent.futures.ThreadPoolExecutor(2) as pool:
    list(pool.map(time.sleep, [0.5, 0.5, 0.5]))
print(datetime.datetime.now(datetime.timezone.utc).isoformat(), time.monotonic(), time.time_ns())
logging.Formatter.converter = time.gmtime
logging.basicConfig(format="%(asctime)s %(message)s")
logging.warning("logged")
def outlive_main():
    threading.Event().wait(2)
    print("last", threading.main_thread().is_alive())
threading.Thread(target=outlive_main).start()
threading.Thread(target=time.sleep, args=[50], daemon=True).start()`)
    expect(transcript).toEqual({
      lines: [
        '100 empty',
        '250 timer',
        '1100 2030-01-01T00:00:01.100000+00:00 1.1 1893456001100000000',
        '3100 last False',
      ],
      stderr: expect.stringMatching(/^2030-01-01 00:00:01,(100|099) logged\n$/),
      failure: 'exited with code 0',
    })
  })

  const readers = {
    iteration: 'for line in sys.stdin: print(line, end="")',
    input: 'while True: print(input())',
    descriptors: 'while True: os.write(1, os.read(0, 3))',
    'reopened streams': `
out = os.fdopen(sys.stdout.fileno(), "w", 1)
for line in open(0): out.write(line)`,
    select: `
while True:
    if select.select([sys.stdin], [], [], 1)[0]: sys.stdout.buffer.write(sys.stdin.buffer.readline())`,
    'an executor of asyncio': `
async def main():
    while True: print(await asyncio.to_thread(sys.stdin.readline), end="")
asyncio.run(main())`,
    'pipes of asyncio': `
async def main():
    loop, reader = asyncio.get_running_loop(), asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    writer, _ = await loop.connect_write_pipe(asyncio.Protocol, sys.stdout)
    while True:
        try: writer.write(await asyncio.wait_for(reader.readline(), 7))
        except asyncio.TimeoutError: pass
asyncio.run(main())`,
  }
  test.each(Object.entries(readers))('a node can read and write with %s', async (_, text) => {
    const transcript = await run(`import asyncio, os, select, sys\n${text}`, {
      5: 'héé',
      70: 'two',
    })
    expect(transcript).toEqual({ lines: ['5 héé', '70 two'], stderr: '' })
  })

  test('output that is not flushed stays in the buffer, as on a real pipe', async () => {
    const text = `#!/usr/bin/env -S PYTHONUNBUFFERED= ${python}
import sys
print("held")
print(sys.stdin.readline(), end="", flush=True)`
    const { lines } = await transcriptOf(await programOf(commandFor('node', text)), { 5: 'line' })
    expect(lines).toEqual(['5 held', '5 line'])
  })

  test('the seed decides every random number, and the order of threads', async () => {
    const program = await prepare(`
import os, random, secrets, threading, uuid
for value in random.random(), random.Random().random(), os.urandom(8), secrets.token_hex(), uuid.uuid4(), uuid.uuid1(), os.getpid():
    print(value)
order = []
threads = [threading.Thread(target=order.append, args=[each]) for each in range(12)]
for thread in threads: thread.start()
for thread in set(threads): thread.join()
print(order, {"a", "b", "c", "d"})`)
    const linesOf = async (seed: number) => (await transcriptOf(program, {}, seed)).lines
    const lines = await linesOf(1)
    expect(lines).toHaveLength(8)
    expect(await linesOf(1)).toEqual(lines)
    expect((await linesOf(2)).filter((line) => lines.includes(line))).toEqual([])
  })

  test('busy polling costs virtual time, and lets other threads run', async () => {
    const text = `
import queue, select, sys, threading, time
while time.monotonic() < 0.005: pass
print("clock")
jobs = queue.Queue()
threading.Timer(0.003, jobs.put, [1]).start()
while jobs.empty(): pass
print("queue")
while not select.select([sys.stdin], [], [], 0)[0]: pass
print(input())`
    const { lines } = await run(text, { 500: 'line' })
    expect(lines).toEqual(['5 clock', expect.stringMatching(/^[89] queue$/), '500 line'])
  })

  test('an idle loop that polls and sleeps takes few steps, unless it may be counting them', async () => {
    const text = `
import select, sys, time
def is_idle(): return not select.select([sys.stdin], [], [], 0)[0]
for _ in range(300):
    is_idle()
    time.sleep(0.001)
print("counted")
turns = 0
while is_idle() and time.monotonic() < 9:
    time.sleep(0.001)
    turns += 1
print(input(), turns < 200)`
    expect((await run(text, { 1300: 'line' })).lines).toEqual([
      '300 counted',
      expect.stringMatching(/^130[01](\.\d+)? line True$/),
    ])
  })

  test("SQLite's clock, sleeps and random numbers follow virtual time and the seed", async () => {
    const program = await prepare(`
import sqlite3
first, second = sqlite3.connect("db"), sqlite3.connect("db", timeout=2)
first.execute("begin exclusive")
try: second.execute("begin exclusive")
except sqlite3.OperationalError: print(*first.execute("select datetime('now'), random()").fetchone())
first.close()`)
    const { lines } = await transcriptOf(program)
    expect(lines).toEqual([expect.stringMatching(/^2000 2030-01-01 00:00:02 -?\d+$/)])
    expect((await transcriptOf(program)).lines).toEqual(lines)
  })

  test("an uncaught exception ends the node, with the program's own stack", async () => {
    expect(await run('def handle(): raise KeyError(input())\nhandle()', { 5: 'bug' })).toEqual({
      lines: [],
      stderr: expect.stringMatching(
        /^Traceback [^\n]*\n +File ".*node\.py", line 3.*KeyError: 'bug'\n$/s,
      ),
      failure: 'exited with code 1',
    })
  })

  test.each([
    ['import subprocess\nsubprocess.run(["true"])', 'started a child process'],
    ['import multiprocessing\nmultiprocessing.Process().start()', 'started a child process'],
    ['import signal\nsignal.alarm(1)', 'set a timer that sends a signal'],
  ])('%j is an escape', async (text, action) => {
    expect(await run(text)).toEqual({ lines: [], stderr: '', escape: action })
  })

  test.runIf(process.platform === 'linux')(
    'a native thread is an escape (needs Linux)',
    async () => {
      const transcript = await run(`
import ctypes
libc = ctypes.CDLL(None)
libc.pthread_create(ctypes.byref(ctypes.c_ulong()), None, libc.pause, None)
input()`)
      expect(transcript.escape).toBe('started a native thread')
    },
  )
})
