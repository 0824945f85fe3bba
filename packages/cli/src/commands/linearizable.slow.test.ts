import { writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { etcdLogs } from '@quorate/primitives/testing/etcd-logs'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { describe, expect, test } from 'vitest'
import { quorate, quorateJson, type Result, type Running, start } from '../testing/command.ts'

const log = (...events: string[]) =>
  events.map((event) => `INFO  jepsen.util - ${event.replaceAll(' ', '\t')}\n`).join('')

const fine = log('0 :invoke :write 3', '1 :invoke :read nil', '0 :ok :write 3', '1 :ok :read 3')
/** The second read goes back to the older value. */
const stale = log(
  '0 :invoke :write 1',
  '0 :ok :write 1',
  '0 :invoke :write 2',
  ':nemesis :info :start [:isolated',
  '1 :invoke :read nil',
  '1 :ok :read 2',
  '1 :invoke :read nil',
  '1 :ok :read 1',
  '2 :invoke :write 7',
)
/**
 * Concurrent swaps from each of six values to each other one, which together lead back to the first value, and
 * then a read of another value: the search has to rule out every order.
 */
const hard = [
  operation(0, 'cas', 0, 10, [null, 0]),
  ...Array.from({ length: 36 }, (_, n) => [Math.floor(n / 6), n % 6])
    .filter(([from, to]) => from !== to)
    .map((pair, n) => operation(n + 1, 'cas', 0, 10, pair)),
  operation(40, 'read', 11, 12, 1),
].join('\n')

function operation(client: number, f: string, call: number, end: number, value: unknown): string {
  return JSON.stringify({ client, f, key: 'a', value, call, return: end })
}

/** Sends one SIGINT, as soon as the command has printed this text on stderr. */
function interruptedAfter(text: string, { process, result }: Running): Promise<Result> {
  let stderr = ''
  process.stderr?.on('data', (chunk) => {
    stderr += chunk
    if (stderr.includes(text) && !process.killed) process.kill('SIGINT')
  })
  return result
}

function file(content: string | Uint8Array, name = 'history'): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

/** Expects an input error: one line on stderr, nothing on stdout, exit code 2. Returns the line. */
function refusal({ exitCode, stdout, stderr }: Result): string {
  expect(stdout).toBe('')
  expect(stderr).toMatch(/^quorate: [^\n]+\n$/)
  expect(exitCode).toBe(2)
  return stderr
}

describe('quorate linearizable', () => {
  test('reports a linearizable history, with the detected model and format', async () => {
    const path = file(fine)
    const { exitCode, stdout, stderr } = await quorate('linearizable', path)
    expect([exitCode, stderr]).toEqual([0, ''])
    expect(stdout).toContain(
      `${path}  2 operations of 2 clients, model register (guessed), initially nil, format jepsen (guessed)\n✓ linearizable\n`,
    )
  })

  test.each([
    ['writes', log('0 :invoke :write 3', '0 :ok :write 3')],
    ['failed reads', log('0 :invoke :read nil', '0 :fail :read nil')],
    ['pending reads', log('0 :invoke :read nil')],
  ])('is inconclusive for a history of only %s', async (_, history) => {
    const { exitCode, stdout } = await quorate('linearizable', file(history), '--json')
    expect(exitCode).toBe(3)
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'inconclusive',
      examined: { count: 0, text: 'no results' },
      reason: expect.stringContaining('record a history in which reads complete'),
    })
  })

  test('reports where a history stops being linearizable, and why', async () => {
    const { exitCode, stdout } = await quorate('linearizable', file(stale), '--model', 'register')
    expect(exitCode).toBe(1)
    expect(stdout).toContain('\n× not linearizable: register, line 8, process 1: read → 1\n')
    expect(stdout).toContain(
      "process 1's read returned 1, but in every linearization of the earlier responses, the register held 2 while it was in progress\n",
    )
    expect(stdout).toContain('up to the response in line 8')
    expect(stdout).toContain('exact: the call and return times rule out every order')
  })

  test('prints one JSON document, whose first key is its schema', async () => {
    const report = await quorateJson('linearizable', file(stale))
    expect(Object.keys(report)[0]).toBe('schema')
    expect(report).toMatchObject({
      schema: 'quorate.linearizable/1',
      model: 'register',
      format: 'jepsen',
      guessed: ['model', 'format'],
      verdict: 'violated',
      operations: 5,
      openOperations: 2,
      clients: 3,
      faults: 1,
      parts: 1,
      certainty: 'exact',
      part: 'register',
      unplaced: { process: '1', f: 'read', result: 1, callLine: 7, returnLine: 8 },
      possibleStates: ['2'],
      longestPrefix: { operations: 3 },
    })
    expect(report.longestPrefix.order.map((one: { f: string }) => one.f)).toEqual([
      'write',
      'write',
      'read',
    ])
    const linearizable = await quorateJson('linearizable', file(fine))
    expect(linearizable.orders).toEqual([{ part: 'register', order: [1, 2] }])
  })

  test('draws the operations around a violation, or the start of a linearizable history', async () => {
    const folder = temporaryFolder()
    const html = join(folder, 'picture.html')
    const violated = await quorate('linearizable', file(stale), '--html', html)
    expect(violated.stderr).toMatch(`The picture is in ${html}\n`)
    const page = await readFile(html, 'utf8')
    expect(page).not.toMatch(/<script|https?:\/\//)
    expect(page).toContain('class="bar unplaced"')
    expect(page).toContain(
      'aria-label="process 1: read → 1, called in line 7, answered in line 8, fits nowhere"',
    )
    expect(page).toContain(':nemesis: start')
    expect(page).toContain('class="bar open"')
    expect(page).toContain('<td class="short">fits nowhere</td>')
    // Its process is the first.
    expect(page).toMatch(/<text x="0" y="49">1<\/text><text x="0" y="97">0<\/text>/)
    await quorate('linearizable', file(fine), '--html', html)
    const other = await readFile(html, 'utf8')
    expect(other).toContain('number 2 in the order found')
    expect(other).not.toContain('fits nowhere')
  })

  test('draws no mark for an operation that takes effect after the end of the picture', async () => {
    const html = join(temporaryFolder(), 'picture.html')
    const late = [
      operation(0, 'write', 0, 1000, '1'),
      ...Array.from({ length: 60 }, (_, n) => operation(1, 'read', 10 * n, 10 * n + 5, '0')),
      operation(1, 'read', 900, 950, '1'),
    ].join('\n')
    const { exitCode } = await quorate(
      'linearizable',
      file(late),
      '--initial',
      '"0"',
      '--html',
      html,
    )
    expect(exitCode).toBe(0)
    expect(await readFile(html, 'utf8')).not.toMatch(/NaN|undefined/)
  })

  test('reads standard input, and accepts explicit options', async () => {
    const run = start(['linearizable', '-', '--initial', '0', '--json'])
    run.process.stdin?.end('{"client":"a","f":"read","value":0,"call":1,"return":2}')
    const { exitCode, stdout } = await run.result
    expect(exitCode).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ file: 'standard input', initial: '0' })
  })

  test('rejects an unknown field, unless a flag ignores it', async () => {
    const path = file('{"process":0,"f":"write","value":1,"ttl":5,"shard":2,"call":1,"return":2}')
    const refused = await quorate('linearizable', path, '--ignore-field', 'shard')
    expect(refused.exitCode).toBe(2)
    expect(refused.stderr).toMatch(
      /^quorate: .*line 1: the write has the field "ttl".*--model.*\n$/,
    )
    const flags = ['--ignore-field', 'shard', '--ignore-field', 'ttl']
    expect((await quorate('linearizable', path, ...flags)).stdout).toContain('no result could')
  })

  test('shows the versions of a store that has them', async () => {
    const put = (call: number) =>
      `{ClientId:0 Input:{Op:1 Key:k Value:a Version:0} Call:${call} Output:{Err:OK} Return:${call + 1}}`
    const { exitCode, stdout } = await quorate('linearizable', file(`${put(1)}\n${put(3)}`))
    expect(exitCode).toBe(1)
    expect(stdout).toContain('model kv with versions')
    expect(stdout).toContain('put "k" "a" at version 0 succeeded')
    expect(stdout).toContain('held "a" at version 1')
  })

  test('reads compressed and UTF-16 files', async () => {
    const text = '{"client":"a","f":"read","value":null,"call":1,"return":2}'
    const contents = [
      gzipSync(text),
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
    ]
    const paths = contents.map((content) => file(content))
    expect((await quorate('linearizable', ...paths)).exitCode).toBe(0)
    const torn = file(gzipSync(text).subarray(0, 20))
    expect(refusal(await quorate('linearizable', torn))).toContain(`cannot read '${torn}': `)
  })

  test('refuses a code page, and UTF-16 without a byte order mark', async () => {
    const written = (value: string) =>
      [
        `{"client":1,"f":"write","value":"é","call":1,"return":2}`,
        `{"client":1,"f":"read","value":"${value}","call":3,"return":4}`,
      ].join('\n')
    expect((await quorate('linearizable', file(written('é')))).exitCode).toBe(0)
    expect((await quorate('linearizable', file(written('è')))).exitCode).toBe(1)
    const contents = [
      Buffer.from(written('é'), 'latin1'),
      Buffer.from(written('è'), 'latin1'),
      Buffer.from(written('e').replace('é', 'e'), 'utf16le'),
    ]
    for (const path of contents.map((content) => file(content))) {
      expect(refusal(await quorate('linearizable', path))).toContain(
        `${path} is not UTF-8 text: save it as UTF-8`,
      )
    }
  })

  describe('a read of nil after a write', () => {
    const events = (...later: string[]) =>
      ['0 invoke write 1', '0 ok write 1', '1 invoke read nil', '1 ok read nil', ...later].map(
        (event) => /^(\d) (\w+) (\w+) (.*)$/.exec(event)?.slice(1) as string[],
      )
    const writers = {
      'a log': ([process, type, f, value]: string[]) => `${process}\t:${type}\t:${f}\t${value}`,
      EDN: ([process, type, f, value]: string[]) =>
        `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`,
    }

    describe.each(Object.entries(writers))('in %s', (_, write) => {
      const history = (...later: string[]) =>
        file(
          events(...later)
            .map(write)
            .join('\n'),
        )
      const thenReads = (value: number) => history('1 invoke read nil', `1 ok read ${value}`)

      test('is inconclusive until the user chooses its meaning', async () => {
        const path = thenReads(1)
        const { exitCode, stdout } = await quorate('linearizable', path)
        expect(exitCode).toBe(3)
        expect(stdout).toContain(
          'line 4 is not linearizable if a read of nil found no value, but the history is linearizable if its result is unknown, as in Knossos; to choose, give quorate linearizable --nil-reads value or --nil-reads unknown',
        )
        expect((await quorate('linearizable', path, '--nil-reads', 'value')).exitCode).toBe(1)
        const unknown = await quorate('linearizable', path, '--nil-reads', 'unknown')
        expect(unknown.exitCode).toBe(0)
        expect(unknown.stdout).toContain('1 read of nil left out')
      })

      test('does not hide a later violation that holds under both meanings', async () => {
        expect(await quorateJson('linearizable', thenReads(2))).toMatchObject({
          verdict: 'violated',
          unplaced: { returnLine: 6 },
          nilReadsLeftOut: 1,
        })
      })

      test('does not hide that a violation rests on a failed swap', async () => {
        const path = history('0 invoke cas [1 2]', '0 fail cas [1 2]')
        expect((await quorateJson('linearizable', path)).doubts).toEqual([
          expect.stringContaining('say --failed-cas nothing: then this violation disappears'),
        ])
      })
    })

    test('is a violation in JSON, where null means empty', async () => {
      const lines = events().map(([process, type, f, value]) =>
        JSON.stringify({ process, type, f, value: value === 'nil' ? null : Number(value) }),
      )
      expect(await quorateJson('linearizable', file(lines.join('\n')))).toMatchObject({
        verdict: 'violated',
        doubts: [],
      })
    })
  })

  test('suggests other interpretations of the file', async () => {
    const found = file('{"client":"a","f":"read","value":0,"call":1,"return":2}')
    const { stdout } = await quorate('linearizable', found)
    expect(stdout).toContain(
      "  unless           no operation writes 0: if it is the initial value, say --initial '0'\n",
    )
    const failed = log(
      '0 :invoke :write 1',
      '0 :ok :write 1',
      '0 :invoke :cas [1 2]',
      '0 :fail :cas [1 2]',
    )
    const report = await quorateJson('linearizable', file(failed))
    expect(report.verdict).toBe('violated')
    expect(report.doubts).toEqual([expect.stringContaining('say --failed-cas nothing')])
    const told = await quorateJson('linearizable', file(failed), '--failed-cas', 'differs')
    expect([told.verdict, told.doubts]).toEqual(['violated', []])
    expect((await quorateJson('linearizable', file(stale))).doubts).toEqual([])
  })

  test('checks several files, one line each, and exits with the worst result', async () => {
    const folder = temporaryFolder()
    const paths = [fine, stale, 'no history'].map((content, index) => {
      const path = join(folder, `${index}.log`)
      writeFileSync(path, content)
      return path
    })
    const [good = '', bad = '', none = ''] = paths
    const two = await quorate('linearizable', good, bad)
    expect([two.exitCode, two.stderr]).toEqual([1, ''])
    expect(two.stdout.split('\n')).toHaveLength(3)
    const three = await quorate('linearizable', ...paths)
    expect([three.exitCode, three.stdout]).toEqual([2, two.stdout])
    expect(three.stderr).toMatch(/^quorate: .*2\.log: this is not a history: [^\n]+\n$/)
    const run = await start(['linearizable', good, none, '--json']).result
    expect(JSON.parse(run.stdout)).toMatchObject({
      schema: 'quorate.linearizable/1',
      histories: [{ verdict: 'linearizable' }, { file: none, error: expect.any(String) }],
    })
  })

  test('is inconclusive if it reaches the state, memory or time limit', async () => {
    const path = file(hard)
    const limited = async (...flags: string[]) => {
      // The memory that earlier commands have left in a shared process would count against the limit.
      const { exitCode, stdout, stderr } = await start(['linearizable', path, ...flags]).result
      expect([exitCode, stderr]).toEqual([3, ''])
      return stdout
    }
    expect(await limited('--limit-states', '1000')).toContain(
      '\n… inconclusive: key "a", with 32 operations, takes more than the 1000 states allowed\n',
    )
    expect(await limited('--limit-memory', '64KB')).toContain('takes more than the 65536 bytes')
    expect(await limited('--limit-seconds', '0.2')).toContain('the 0.2 seconds allowed ran out')
  })

  test('stops on Ctrl-C with partial results', async () => {
    // A signal kills the command until its handler is installed, and the search prints nothing to wait for.
    const announcer = file(
      `process.on('newListener', (event) => event === 'SIGINT' && console.error('listening'))`,
      'announcer.mjs',
    )
    const run = start(['linearizable', file(hard), '--json'], {
      NODE_OPTIONS: `--import=${pathToFileURL(announcer)}`,
    })
    const { exitCode, stdout } = await interruptedAfter('listening', run)
    expect(exitCode).toBe(130)
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'inconclusive', reason: 'interrupted' })
  })
})

describe('a custom model', () => {
  const lock = `export default {
    initial: { holder: null },
    step(state, { f, value }, result, impossible) {
      if (f === 'acquire') return state.holder === null ? { holder: value } : impossible
      return state.holder === value ? { holder: null } : impossible
    },
  }`
  const history = [
    '{"process":0,"type":"invoke","f":"acquire","value":"a"}',
    '{"process":0,"type":"ok","f":"acquire","value":"a"}',
    '{"process":1,"type":"invoke","f":"acquire","value":"b"}',
    '{"process":1,"type":"ok","f":"acquire","value":"b"}',
  ].join('\n')

  test('is loaded from a module', async () => {
    const model = file(lock, 'lock.ts')
    const { exitCode, stdout } = await quorate('linearizable', file(history), '--model', model)
    expect(exitCode).toBe(1)
    expect(stdout).toContain('× not linearizable: history, line 4, process 1: acquire "b"\n')
    expect(stdout).toContain('the state was {"holder":"a"} while it was in progress')
  })

  test('receives the process name from the file', async () => {
    const owned = `export default {
      initial: { holder: null },
      step(state, { f }, result, impossible, process) {
        if (f === 'acquire') return state.holder === null ? { holder: process } : impossible
        return state.holder === process ? { holder: null } : impossible
      },
    }`
    const calls = (releasing: number) =>
      file(
        [
          '{"process":7,"f":"acquire","call":1,"return":2}',
          `{"process":${releasing},"f":"release","call":3,"return":4}`,
        ].join('\n'),
      )
    const model = file(owned, 'lock.ts')
    expect((await quorate('linearizable', calls(7), '--model', model)).exitCode).toBe(0)
    const { exitCode, stdout } = await quorate('linearizable', calls(8), '--model', model)
    expect(exitCode).toBe(1)
    expect(stdout).toContain('the state was {"holder":7} while it was in progress')
  })

  test('that never returns is stopped by the time limit', async () => {
    const model = file('export default { initial: 0, step() { for (;;); } }', 'model.ts')
    const flags = ['--model', model, '--limit-seconds', '0.5']
    const { exitCode, stdout } = await quorate('linearizable', file(history), ...flags)
    expect(exitCode).toBe(3)
    expect(stdout).toContain(
      '… inconclusive: the 0.5 seconds allowed ran out in the code of the model\n',
    )
  })

  for (const [how, piece] of [
    ['little by little', "'x'.repeat(2 ** 18)"],
    ['in large pieces', "'\u263a'.repeat(2 ** 26)"],
  ] as const) {
    test(
      `that allocates without bound is stopped without crashing the command, ${how}`,
      longUnless(how === 'in large pieces'),
      async () => {
        const code = `export default { initial: 0, step() { const all = []; for (;;) all.push([...${piece}]) } }`
        const flags = ['--model', file(code, 'model.ts'), '--limit-memory', '1MB']
        const { exitCode, stdout, stderr } = await quorate('linearizable', file(history), ...flags)
        expect([exitCode, stderr]).toEqual([3, ''])
        expect(stdout).toMatch(
          /inconclusive: the model takes more than the \d+ MB of memory allowed\n/,
        )
      },
    )
  }

  test('that exits the process is rejected', async () => {
    const model = file('process.exit(0)', 'model.ts')
    expect(refusal(await quorate('linearizable', file(history), '--model', model))).toContain(
      'its code ends the process, with code 0',
    )
  })

  test('that never returns is stopped by Ctrl-C', async () => {
    const endless = `export default { initial: 0, step() { console.log('looping'); for (;;); } }`
    const model = file(endless, 'model.ts')
    const run = start(['linearizable', file(history), '--model', model, '--json'])
    const { exitCode, stdout } = await interruptedAfter('looping', run)
    expect(exitCode).toBe(130)
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'inconclusive', reason: 'interrupted' })
  })

  test('is rejected if it is not a model or breaks the model contract', async () => {
    const path = file(history)
    const refused = async (content: string) =>
      refusal(await quorate('linearizable', path, '--model', file(content, 'model.ts')))
    expect(await refused('export const nothing = 1')).toContain('exports no model; expected export')
    expect(await refused('export default {')).toContain('cannot be loaded')
    expect(await refused(lock.replace('step(', 'async step('))).toContain('returns a promise')
    expect(
      await refused(`${lock.slice(0, -1)} describe() { throw new Error('no text') } }`),
    ).toContain('describe throws Error: no text, at model.ts:7')
    expect(
      await refused(lock.replace("'acquire') return", "'acquire') return state.holder = value,")),
    ).toContain(
      'model.ts: step with {"f":"acquire","value":"a"} changes the state that it is given',
    )
    expect(await refused(lock.replace('{ holder: null },', 'new Map(),'))).toContain(
      'initial is a Map',
    )
    expect(await refused(lock.replace('{ holder: value }', '{ holder: Math.random() }'))).toContain(
      'is not deterministic',
    )
  })
})

test('quorate linearizable refuses bad input in one line', async () => {
  const refused = async (...args: string[]) => refusal(await quorate('linearizable', ...args))
  expect(await refused('nowhere.log')).toContain("cannot read 'nowhere.log': there is no such file")
  expect(await refused(temporaryFolder())).toContain('it is a folder')
  const torn = file(`${fine}INFO  jepsen.util - 0\t:ok\n`)
  expect(await refused(torn)).toContain(
    `${torn}: line 5: "INFO  jepsen.util - 0\\t:ok" is not an event`,
  )
  expect(await refused(file(fine), '--format', 'jsonl')).toContain(
    '; it looks like jepsen, not jsonl',
  )
  expect(await refused(file(fine), '--format', 'xml')).toContain('one of jepsen, edn, jsonl')
  expect(await refused(file(fine), '--model', 'stack')).toContain('must be register, kv, or a file')
  expect(await refused(file(fine), '--limit-memory', '5')).toContain('a size such as 512MB or 4GB')
  expect(await refused(file(fine), '--limit-states', '-5')).toContain('a number above 0')
  expect(await refused(file(fine), '--initial', '{')).toContain('--initial is')
  expect(await refused(file(fine), '--nil-reads', 'no')).toContain('it must be value or unknown')
  expect(await refused(file(' '.repeat(2 ** 23)), '--limit-memory', '100MB')).toMatch(
    /needs about \d+ MB of memory, and --limit-memory allows 100 MB/,
  )
})

test.runIf(etcdLogs.every(({ text }) => text))(
  `Jepsen's logs of etcd get porcupine's verdicts with the default flags ${ifPresent}`,
  async () => {
    const paths = etcdLogs.map(({ text = '' }) => file(text))
    const { histories } = await quorateJson('linearizable', ...paths)
    expect(histories.map(({ verdict }: { verdict: string }) => verdict)).toEqual(
      etcdLogs.map(({ linearizable }) => (linearizable ? 'linearizable' : 'violated')),
    )
  },
)

describe('a log that may have been sorted by time', () => {
  const timedLog = (...timesMs: number[]) =>
    file(
      ['0 :invoke :read nil', '0 :ok :read 1', '1 :invoke :write 1', '1 :ok :write 1']
        .map((event, i) => `INFO [2026-01-31 12:00:00,${timesMs[i]}] jepsen.util - ${event}`)
        .join('\n'),
    )
  const ownModel = () => {
    const path = join(temporaryFolder(), 'model.mjs')
    writeFileSync(
      path,
      `export default {
      initial: null,
      step: (state, { f, value }, result, impossible) => f === 'write' ? value : result === state ? state : impossible,
    }`,
    )
    return ['--model', path]
  }

  test.for([
    ['a built-in', () => []],
    ['a custom', ownModel],
  ] as const)(
    'shows no violation of %s model by the order of equal timestamps',
    async ([, flags]) => {
      const tied = await quorate('linearizable', timedLog(100, 101, 101, 102), ...flags())
      expect(tied.stdout.replaceAll(/\s+/g, ' ')).toContain('lines with equal timestamps')
      expect(tied.exitCode).toBe(3)
      expect(
        (await quorate('linearizable', timedLog(100, 101, 102, 103), ...flags())).exitCode,
      ).toBe(1)
    },
  )

  test('says that its lines show a violation if the check by time does not finish', async () => {
    // Within one second, 8 clients append 200 values. A later read lacks the first one.
    const event = (process: number, type: string, f: string, value: string, time: number) =>
      `{:process ${process} :type :${type} :f :${f} :key "k" :value ${value} :time ${time}}`
    const values = Array.from({ length: 200 }, (_, i) => 'ab'[i % 2] as string)
    const lines = [
      ...values.flatMap((value, i) =>
        ['invoke', 'ok'].map((type) => event(i % 8, type, 'append', `"${value}"`, 1)),
      ),
      event(0, 'invoke', 'get', 'nil', 2),
      event(0, 'ok', 'get', `"${values.slice(1).join('')}"`, 2),
    ]
    const { exitCode, stdout } = await quorate(
      'linearizable',
      file(lines.join('\n')),
      '--limit-states',
      '2000',
    )
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /the order of the lines shows a violation.*remove the timestamps/,
    )
    expect(exitCode).toBe(3)
  })
})
