import { execFile } from 'node:child_process'
import { appendFileSync, cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { keyPrefix, queuesKey } from '@quorate/jobs/queue/queue-keys'
import { freePort, RedisServer, redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { Redis } from 'ioredis'
import { describe, expect, onTestFinished, test } from 'vitest'
import { interruptedWhilePrinting } from '../process/testing/early-interruptions.ts'
import { launcher, quorate, quorateIn, type Running, start } from '../testing/command.ts'

const brief = ['--for', '5s', '--clients', '2', '--think-time', '50ms']
const swept = ['sweep', 'raft', ...brief, '--vary', 'nodes=3,5', '--runs', '60', '--json']

/** Starts a worker with one thread, which ends with the test. */
function worker(url: string, ...more: string[]): Running {
  const running = start(['worker', '--redis', url, '--threads', '1', ...more])
  onTestFinished(() => {
    running.process.kill('SIGKILL')
  })
  return running
}

function sweepOn(url: string, results: string, words: readonly string[] = swept): Running {
  return start([...words, '--results', results, '--engine', 'bullmq', '--redis', url])
}

/** Counts the results in a file. */
function resultsIn(file: string): number {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').length - 2 : 0
}

/** Polls until a condition on the running command holds. */
async function until(
  condition: () => boolean | Promise<boolean>,
  { process }: Pick<Running, 'process'>,
): Promise<void> {
  while (!(await condition())) {
    if (process.exitCode !== null) throw new Error('the command has ended')
    await new Promise((next) => setTimeout(next, 20))
  }
}

/** Waits until the command prints this text on stderr. Call it right after the start. */
function untilSaid(running: Pick<Running, 'process'>, text: string): Promise<void> {
  let said = ''
  running.process.stderr?.on('data', (more) => {
    said += more
  })
  return until(() => said.includes(text), running)
}

/** The results, in whatever order they came. */
function linesOf(file: string): string[] {
  return readFileSync(file, 'utf8').split('\n').sort()
}

function clientOf({ url }: RedisServer): Redis {
  const client = new Redis(url)
  client.on('error', () => {})
  onTestFinished(() => client.disconnect())
  return client
}

test.skipIf(!redisFound)(
  `Ctrl-C stops a worker while it announces itself${unlessRedis}`,
  async () => {
    const { url } = await RedisServer.started()
    const { result } = start(
      ['worker', '--redis', url],
      interruptedWhilePrinting('stderr', 'Serving'),
    )
    expect(await result).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('Stopped after 0 runs'),
    })
  },
)

describe.skipIf(!redisFound)(`a sweep over workers${unlessRedis}`, () => {
  test('matches a local sweep, even if one worker is killed and another joins late', async () => {
    const server = await RedisServer.started()
    const folder = temporaryFolder()
    const [alone, shared] = [join(folder, 'alone'), join(folder, 'shared')]
    const one = await quorate(...swept, '--threads', '1', '--results', alone)
    const [first, second] = [worker(server.url), worker(server.url)]
    const sweep = sweepOn(server.url, shared)
    await until(() => resultsIn(shared) >= 20, sweep)
    first.process.kill('SIGKILL')
    const late = worker(server.url)
    const { exitCode, stdout } = await sweep.result
    expect(exitCode).toBe(0)
    expect(stdout).toBe(one.stdout)
    expect(linesOf(shared)).toEqual(linesOf(alone))
    // Nothing is left on the server, and a worker stops when it is signalled.
    const client = clientOf(server)
    await until(async () => (await client.keys(`${keyPrefix}*`)).length === 0, late)
    for (const { process } of [second, late]) process.kill('SIGTERM')
    const stopped = await Promise.all([second.result, late.result])
    for (const { exitCode, stderr } of stopped) {
      expect(exitCode).toBe(0)
      expect(stderr).toMatch(/Stopped after \d+ runs\n$/)
    }
  })

  test('resumes after the collecting command is killed', { tags: 'long' }, async () => {
    const server = await RedisServer.started()
    const file = join(temporaryFolder(), 'results')
    const long = [...swept, '--seeds', '1-5000'].filter((word) => !/^(--runs|60)$/.test(word))
    worker(server.url)
    const killed = sweepOn(server.url, file, long)
    await until(() => resultsIn(file) >= 10, killed)
    killed.process.kill('SIGKILL')
    await killed.result
    const before = resultsIn(file)
    const sweep = sweepOn(server.url, file, long)
    await until(() => resultsIn(file) > before, sweep)
    sweep.process.kill('SIGINT')
    const { exitCode, stdout, stderr } = await sweep.result
    expect(exitCode).toBe(130)
    expect(stderr).toContain(`${file} has ${before} of 10000 runs\n`)
    expect(JSON.parse(stdout).doneRuns).toBe(resultsIn(file))
    expect(await clientOf(server).hlen(queuesKey)).toBe(0)
  })

  test('runs a protocol from a file, and never an earlier version of it', {
    tags: 'long',
  }, async () => {
    const server = await RedisServer.started('se%cret')
    const folder = temporaryFolder()
    await quorateIn(folder, 'new', 'mine')
    const begin = (...words: string[]) => {
      const redis = ['--redis', server.url.replace(/:se%cret@/, '')]
      const running = start([...words, ...redis], { QUORATE_REDIS_PASSWORD: 'se%cret' }, folder)
      onTestFinished(() => {
        running.process.kill('SIGKILL')
      })
      return running
    }
    const sweep = ['sweep', './mine.ts', '--runs', '40', '--engine', 'bullmq', '--results', 'kept']
    const work = ['worker', '--threads', '1', '--protocol', './mine.ts']
    begin(...work)
    const killed = begin(...sweep)
    await until(() => resultsIn(join(folder, 'kept')) > 0, killed)
    killed.process.kill('SIGKILL')
    const path = join(folder, 'mine.ts')
    // With this edit, every node decides its own value.
    writeFileSync(path, readFileSync(path, 'utf8').replace('self === 0', 'self >= 0'))
    const again = begin(...sweep)
    await untilSaid(again, 'skips this sweep, which has another version of ./mine.ts')
    begin(...work)
    const { exitCode, stdout, stderr } = await again.result
    expect(exitCode, stderr).toBe(1)
    expect(stdout + stderr + readFileSync(join(folder, 'kept'), 'utf8')).not.toContain('cret')
  })

  test('cleans up when its terminal is closed', async () => {
    const server = await RedisServer.started()
    const client = clientOf(server)
    const sweep = sweepOn(server.url, join(temporaryFolder(), 'results'))
    await until(async () => (await client.keys('*:wait')).length > 0, sweep)
    sweep.process.kill('SIGHUP')
    expect(await sweep.result).toMatchObject({ exitCode: 130 })
    expect(await client.keys('*')).toEqual([])
  })

  test('fails with a one-line error if no server is listening', async () => {
    const url = `redis://:secret@127.0.0.1:${await freePort()}`
    const file = join(temporaryFolder(), 'results')
    const both = await Promise.all([worker(url).result, sweepOn(url, file).result])
    for (const { exitCode, stdout, stderr } of both) {
      expect(exitCode).toBe(2)
      expect(stdout).toBe('')
      const [said = ''] = stderr.trimEnd().split('\n').slice(-1)
      expect(said).toMatch(
        /^quorate: cannot use Redis at 127\.0\.0\.1:\d+: nothing is listening there$/,
      )
    }
  })
})

describe.skipIf(!redisFound)(`a check over workers${unlessRedis}`, () => {
  const dbft = fileURLToPath(new URL('../../../../bench/bugs/tuning/dbft.ts', import.meta.url))
  const deepSearch = (protocol: string) => ['check', protocol, '--search', 'deep', '--json']
  /** Its worlds are so small that their short trials are saturated. */
  const announcer = `import { bool, bytes, defineProtocol, machine, union } from 'quorate'
class Announcer extends machine({
  state: { isDecided: bool }, timers: [], parameters: {},
  message: union({ chosen: { value: bytes } }), record: union({}), command: union({ propose: { value: bytes } }),
}) {
  start() {}
  apply() {}
  timeout() {}
  propose({ value }) {
    if (this.host.self !== 0 || this.isDecided) return
    this.broadcast({ kind: 'chosen', value })
    this.receive(0, { value })
  }
  receive(from, { value }) {
    if (!this.isDecided) this.host.output({ kind: 'decided', value })
    this.isDecided = true
  }
}
export default defineProtocol({
  name: 'announcer', family: 'crash', shape: 'decision', crashes: 'stop', channels: 'reliable', node: Announcer,
})`

  function checkOn(url: string, ...words: string[]): Running {
    const running = start([...words, '--engine', 'bullmq', '--redis', url])
    onTestFinished(() => {
      running.process.kill('SIGKILL')
    })
    return running
  }

  const isBusy = async (client: Redis) => (await client.keys('*:active')).length > 0
  const isEmpty = async (client: Redis) => (await client.dbsize()) === 0

  test('finds the same counterexample as threads, even if a worker is killed', {
    tags: 'long',
  }, async () => {
    const server = await RedisServer.started()
    const client = clientOf(server)
    const words = [...deepSearch(dbft), '--steps', '5000000', '--seed', '2']
    const local = JSON.parse((await quorate(...words, '--threads', '1')).stdout)
    const killed = worker(server.url, '--protocol', dbft)
    const check = checkOn(server.url, ...words)
    await until(() => isBusy(client), check)
    killed.process.kill('SIGKILL')
    const late = worker(server.url, '--protocol', dbft)
    const { exitCode, stdout } = await check.result
    expect(exitCode).toBe(1)
    const { because, worlds, deepSearch: totals } = JSON.parse(stdout)
    expect([because, totals.steps]).toEqual([local.because, local.deepSearch.steps])
    expect(worlds.at(-1).counterexample).toEqual(local.worlds.at(-1).counterexample)
    await until(() => isEmpty(client), late)
  })

  test('skips the same long trials as any number of threads', async () => {
    const server = await RedisServer.started()
    const file = join(temporaryFolder(), 'announcer.mjs')
    writeFileSync(file, announcer)
    const words = [...deepSearch(file), '--nodes', '3']
    const stepsOf = ({ stdout }: { stdout: string }) => JSON.parse(stdout).deepSearch.steps
    const alone = stepsOf(await quorate(...words, '--threads', '1'))
    expect(stepsOf(await quorate(...words, '--steps', '3000000'))).toBeGreaterThan(alone)
    expect(stepsOf(await quorate(...words, '--threads', '3'))).toBe(alone)
    worker(server.url, '--protocol', file)
    expect(stepsOf(await checkOn(server.url, ...words).result)).toBe(alone)
  })

  test('ends with its budget or with Ctrl-C, and leaves nothing on the server', async () => {
    const server = await RedisServer.started()
    const client = clientOf(server)
    const serving = worker(server.url)
    let steps = 0
    // On a busy machine, a short budget may end before the worker's first result.
    for (let seconds = 1; steps === 0 && seconds <= 64; seconds *= 4) {
      const budget = ['--budget', `${seconds}s`]
      const ended = await checkOn(server.url, ...deepSearch('paxos'), ...budget).result
      expect(ended.exitCode).toBe(3)
      steps = JSON.parse(ended.stdout).deepSearch.steps
    }
    expect(steps).toBeGreaterThan(0)
    await until(() => isEmpty(client), serving)
    const check = checkOn(server.url, ...deepSearch('paxos'), '--budget', '1h')
    await until(() => isBusy(client), check)
    check.process.kill('SIGINT')
    expect(await check.result).toMatchObject({ exitCode: 130 })
    await until(() => isEmpty(client), serving)
  })
})

describe.skipIf(!redisFound)(
  `a worker whose code changes${unlessRedis}`,

  () => {
    test('gives its trial back and exits, if its copy of the protocol was edited', async () => {
      const { url } = await RedisServer.started('secret')
      const [folder, copy] = [temporaryFolder(), temporaryFolder()]
      await quorateIn(folder, 'new', 'mine')
      cpSync(folder, copy, { recursive: true })
      const begin = (where: string, ...words: string[]) => {
        const running = start([...words, '--redis', url], {}, where)
        onTestFinished(() => {
          running.process.kill('SIGKILL')
        })
        return running
      }
      const work = ['worker', '--threads', '1', '--protocol', './mine.ts']
      const edited = begin(copy, ...work)
      await untilSaid(edited, 'Serving any sweep or check of ./mine.ts')
      appendFileSync(join(copy, 'mine.ts'), '// later\n')
      const search = ['--search', 'deep', '--steps', '20000', '--engine', 'bullmq']
      const check = begin(folder, 'check', './mine.ts', ...search)
      const reason = './mine.ts or a file that it imports changed while it was in use'
      await untilSaid(check, `has stopped: ${reason}`)
      expect(await edited.result).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining(reason),
      })
      begin(folder, ...work)
      // The starter has a bug, which the trial that was given back finds.
      const { exitCode, stdout, stderr } = await check.result
      expect(exitCode).toBe(1)
      expect(stdout + stderr).not.toContain('secret')
    })

    test('gives its runs back and exits, if its installation of Quorate was upgraded', async () => {
      const { url } = await RedisServer.started()
      const installed = temporaryFolder()
      cpSync(dirname(launcher), join(installed, 'bundle'), { recursive: true })
      cpSync(join(launcher, '../../package.json'), join(installed, 'package.json'))
      const words = [join(installed, 'bundle/main.js'), 'worker', '--redis', url, '--threads', '1']
      const upgraded = execFile(process.execPath, words)
      onTestFinished(() => {
        upgraded.kill('SIGKILL')
      })
      await untilSaid({ process: upgraded }, 'Serving')
      writeFileSync(join(installed, 'bundle/code-hash'), 'of the next release')
      const sweep = sweepOn(url, join(installed, 'results'), ['sweep', 'paxos', '--runs', '3'])
      await untilSaid(sweep, 'has stopped: the installation of Quorate changed')
      expect(resultsIn(join(installed, 'results'))).toBe(0)
      worker(url)
      expect(await sweep.result).toMatchObject({ exitCode: 0 })
    })
  },
)

test.each([
  [[], /--redis/],
  [['--redis', 'redis://:50%@127.0.0.1:1'], /^quorate: --redis is not a valid URL/],
  [['--redis=', '--reddis=redis://app:secret@host'], /'--reddis=redis:\/\/app@host'/],
  [['--redis=', '--threads=redis://app:secret@host'], /'redis:\/\/app@host'/],
  [['--redis=', '-rredis://app:secret@host'], /'-rredis:\/\/app@host'/],
  [['--redis', 'redis://127.0.0.1', '--sweep', 'mine'], /^quorate: --sweep is 'mine': it must be/],
])('quorate worker %j prints a one-line error', async (words, message) => {
  const { exitCode, stderr } = await quorate('worker', ...words)
  expect(exitCode).toBe(2)
  expect(stderr).toMatch(message)
  expect(stderr.trimEnd()).not.toContain('\n')
})
