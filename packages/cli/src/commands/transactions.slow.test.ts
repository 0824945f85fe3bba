import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorate, quorateJson, start } from '../testing/command.ts'

const jsonLines = (...events: [process: number, type: string, ...value: unknown[]][]) =>
  events.map(([process, type, ...value]) => JSON.stringify({ process, type, value })).join('\n')

const staleRead = (key: string) =>
  jsonLines(
    [0, 'invoke', ['append', key, 1]],
    [0, 'ok', ['append', key, 1]],
    [1, 'invoke', ['r', key, null]],
    [1, 'ok', ['r', key, []]],
  )
const stale = staleRead('é')
const staleEdn = `; A comment.
[{:process 0, :type :invoke, :f :txn, :value [[:append :é 1]]}
 {:process 0, :type :ok, :f :txn, :value [[:append :é 1]]}
 {:process 1, :type :invoke, :f :txn, :value [[:r :é nil]]}
 {:process 1, :type :ok, :f :txn, :value [[:r :é nil]]}]`
const registers = jsonLines(
  [0, 'invoke', ['w', 1, 1]],
  [1, 'invoke', ['w', 1, 2], ['w', 2, 2]],
  [2, 'invoke', ['r', 1, null], ['r', 2, null]],
  [0, 'ok', ['w', 1, 1]],
  [1, 'ok', ['w', 1, 2], ['w', 2, 2]],
  [2, 'ok', ['r', 1, 1], ['r', 2, 2]],
)

function file(content: string | Uint8Array, name = 'history'): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

test('a violation is explained, and is allowed at a weaker level', async () => {
  const path = file(stale)
  const strict = await quorate('transactions', path)
  expect(strict.exitCode).toBe(1)
  expect(strict.stdout).toContain('× not strict-serializable: G-single-realtime\n')
  expect(strict.stdout).toContain('T1 completed (line 2) before T3 was invoked (line 3).')
  const weaker = await quorate('transactions', path, '-m', 'list-append', '-c', 'serializable,PL-2')
  expect(weaker.exitCode).toBe(0)
  expect(weaker.stdout).toContain('✓ serializable, read-committed\n')
  expect(weaker.stdout).toContain('G-single-realtime  found once, allowed')
})

test.each([
  ['EDN', staleEdn],
  [
    'a JSON array with a byte-order mark and CRLF',
    `\ufeff[${stale.replaceAll('\n', ',\r\n')}]\r\n`,
  ],
  ['gzip', gzipSync(stale)],
  ['UTF-16', Buffer.from(`\ufeff${stale}`, 'utf16le')],
  [
    'UTF-8 with a character across two chunks',
    ' '.repeat(2 ** 18 - 1 - stale.indexOf('é')) + stale,
  ],
])('it reads %s', async (_, content) => {
  expect(await quorateJson('transactions', file(content))).toMatchObject({
    schema: 'quorate.transactions/1',
    model: 'list-append',
    anomalies: [
      {
        type: 'G-single-realtime',
        examples: [{ cycle: [{ kind: 'realtime' }, { kind: 'rw', key: 'é' }] }],
      },
    ],
  })
})

test('one invalid byte, far from the start, is refused and causes no garbage-read', async () => {
  const transaction = (call: unknown[], result = call) =>
    `${jsonLines([0, 'invoke', call], [0, 'ok', result])}\n`
  const appends = Array.from({ length: 3_000 }, (_, key) => transaction(['append', `b${key}`, 1]))
  const history = (encoding: BufferEncoding) =>
    Buffer.concat([
      Buffer.from(transaction(['append', 'a', 'é']) + appends.join('')),
      Buffer.from(transaction(['append', 'c', 'é']), encoding),
      Buffer.from(transaction(['r', 'a', null], ['r', 'a', ['é']])),
    ])
  expect((await quorate('transactions', file(history('utf8')))).exitCode).toBe(0)
  const path = file(history('latin1'))
  expect(await quorate('transactions', path)).toMatchObject({
    exitCode: 2,
    stdout: '',
    stderr: `quorate: ${path} is not UTF-8 text: save it as UTF-8\n`,
  })
})

test.each([
  ['Latin-1', Buffer.from(stale, 'latin1')],
  ['UTF-16 without a byte order mark', Buffer.from(staleRead('e'), 'utf16le')],
])('it refuses %s', async (_, content) => {
  const path = file(content)
  expect(await quorate('transactions', path)).toMatchObject({
    exitCode: 2,
    stderr: `quorate: ${path} is not UTF-8 text: save it as UTF-8\n`,
  })
})

test('it reads gzip from the standard input', async () => {
  const running = start(['transactions', '-'])
  running.process.stdin?.end(gzipSync(stale))
  expect(await running.result).toMatchObject({ exitCode: 1, stderr: '' })
})

test('the verdict on registers says whether it is complete, and a commit order adds to it', async () => {
  const path = file(registers)
  const plain = await quorate(
    'transactions',
    path,
    '--wfr-keys',
    '--sequential-keys',
    '--linearizable-keys',
  )
  expect(plain.exitCode).toBe(0)
  expect(plain.stdout).toContain('✓ strict-serializable\n  satisfies     every isolation level\n')
  const html = join(temporaryFolder(), 'report.html')
  const limited = await quorate('transactions', path, '--max-search-steps', '5', '--html', html)
  expect(limited.exitCode).toBe(3)
  expect(limited.stdout).toMatch(
    /… inconclusive: the search for strict-serializable.*raise --max-search-steps.*undecided/s,
  )
  expect(readFileSync(html, 'utf8')).toContain('… inconclusive</td>')
  const ordered = await quorate(
    'transactions',
    path,
    '--transaction-order',
    file('{"3": 1, "4": 2}'),
  )
  expect(ordered.exitCode).toBe(1)
  expect(ordered.stdout).toContain('T3 precedes T4 in the transaction order')
})

test('a violation that only the search finds is explained case by case, and its key stays text', async () => {
  const key = '<b>\u001b'
  const history = jsonLines(
    [0, 'invoke', ['w', key, 1]],
    [1, 'invoke', ['w', key, 2]],
    [0, 'ok', ['w', key, 1]],
    [1, 'ok', ['w', key, 2]],
    [2, 'invoke', ['r', key, null]],
    [2, 'ok', ['r', key, 1]],
    [2, 'invoke', ['r', key, null]],
    [2, 'ok', ['r', key, 2]],
  )
  const html = join(temporaryFolder(), 'report.html')
  const path = file(`# recorded on Monday\n${history}`)
  const { exitCode, stdout } = await quorate('transactions', path, '--html', html)
  const page = readFileSync(html, 'utf8')
  expect(exitCode).toBe(1)
  for (const text of [stdout, page]) {
    expect(text).toContain('If 1 precedes 2 in key')
    expect(text).toContain('If 2 precedes 1 in key')
    expect(text).not.toContain('\u001b')
  }
  expect(page).not.toContain('<b>')
})

test('the page is self-contained, and a key stays text in it and in the terminal', async () => {
  const html = join(temporaryFolder(), 'report.html')
  const { stdout } = await quorate(
    'transactions',
    file(staleRead('<script>\u001b[2J\u009b')),
    '--html',
    html,
  )
  const page = readFileSync(html, 'utf8')
  expect(page).toContain('&lt;script&gt;')
  expect(page).toMatch(/<svg.*1 realtime.*2 rw.*<\/svg>/s)
  expect(page).not.toMatch(/<script|https?:|src=/)
  for (const control of ['\u001b', '\u009b']) expect(page + stdout).not.toContain(control)
})

test('several files get a line each, and the worst exit code', async () => {
  const [violated, empty] = [file(stale), file(jsonLines([0, 'invoke', ['r', 1, null]]))]
  const both = await quorate('transactions', empty, violated)
  expect(both.exitCode).toBe(1)
  expect(both.stdout).toMatch(
    /^.*inconclusive: no transaction committed; record.*\n.*× not strict-serializable.*\n$/,
  )
  expect((await quorate('transactions', empty)).exitCode).toBe(3)
  const withBad = await quorate('transactions', file('?'), violated, '--json')
  expect(withBad.exitCode).toBe(2)
  expect(JSON.parse(withBad.stdout).histories).toMatchObject([
    { error: expect.any(String) },
    { verdict: 'violated' },
  ])
})

test.each([
  ['the history is empty', '', []],
  ['line 4 begins an event that is never closed', stale.slice(0, -5), []],
  ['the gzip archive is damaged or cut off', gzipSync(stale).subarray(0, -9), []],
  ['use quorate linearizable', '{:process 0, :type :invoke, :f :write, :value 3}', []],
  ['which is list-append, but the model is rw-register', stale, ['--model', 'rw-register']],
  ['line 2 is not valid JSON', staleEdn, ['--format', 'json']],
  ["--max-search-steps is 'many'", stale, ['--max-search-steps', 'many']],
  ['an isolation level goes after --consistency-models', stale, ['--model', 'serializable']],
  ["--consistency-models has 'acid'", stale, ['-c', 'serializable,acid']],
])('bad input gets one line and no page: %s', async (message, content, flags) => {
  const html = join(temporaryFolder(), 'report.html')
  const { exitCode, stdout, stderr } = await quorate(
    'transactions',
    file(content),
    '--html',
    html,
    ...flags,
  )
  expect([exitCode, stdout, stderr.split('\n').length, existsSync(html)]).toEqual([2, '', 2, false])
  expect(stderr).toContain(message)
})
