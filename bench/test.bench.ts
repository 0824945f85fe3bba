/**
 * `quorate test` in virtual time, beside the same test in real time, for one broadcast algorithm in four
 * languages. A test in real time is mostly idle, so its cost is the half minute that the user waits. That is
 * compared with the processor time of the whole command and its nodes in virtual time, which depends less
 * on the machine's load than the elapsed time does. Both are printed.
 * The row `etcd` is the processor time of one seed around etcd's Raft library, as the mean of ten more seeds.
 * The row `http` is the same for the register over HTTP without its flaw, as the mean of 40 more seeds of a search in one
 * thread. Its target is the ratio of a run without faults to the same number of requests on plain Node.js.
 * The rows `etcd3` and `redlock` are seeds of the fenced locks in `examples/systems/locks`, as the mean of 20 more.
 * These three rows run the bundle that users install, and `--seeds` sets their number of seeds.
 * Flags choose among the rows: `npm run bench -- test --challenge 3c --language Go`.
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { secondsText } from '@quorate/primitives/quantity'
import { freePorts } from '../packages/operating-system/src/free-ports.ts'
import type { TestResult } from '../packages/system-tester/src/job/test-document.ts'
import { bundleCommand } from './bundled-command.ts'
import { childSeconds, timed } from './child-time.ts'
import { isTiny, sized } from './size.ts'

const launcher = join(import.meta.dirname, '../packages/cli/bin/quorate.js')
const programs = {
  JavaScript: 'broadcast.mjs',
  Python: 'broadcast.py',
  Go: 'broadcast.go',
  Rust: 'broadcast.rs',
}

const warmUp = '--node-count 1 --time-limit 2 --rate 10'
const large = '--node-count 25 --time-limit 20 --rate 100 --latency 100'
/** The Gossip Glomers challenges, each with the least ratio of real to virtual time that we aim for. */
const challenges = [
  { name: '3c', target: 10, flags: '--node-count 5 --time-limit 20 --rate 10 --nemesis partition' },
  { name: '3d', target: 5, flags: large },
  { name: '3e', target: 1, flags: `${large} -- batch` },
]

const { values: chosen } = parseArgs({
  options: {
    challenge: { type: 'string' },
    language: { type: 'string' },
    seeds: { type: 'string' },
  },
})
const store = mkdtempSync(join(tmpdir(), 'quorate-bench-'))

/** Runs the command, which must hold in the given kind of time, and returns how long it took. */
function measure(file: string, time: 'virtual' | 'real', flags: string, workload = 'broadcast') {
  const bin = resolve(import.meta.dirname, 'nodes', file)
  const words = [launcher, 'test', '-w', workload, '--bin', bin, '--store', store, '--json']
  if (time === 'real') words.push('--real-time')
  const shell = timed([process.execPath, ...words, ...flags.split(' ')])
  const start = performance.now()
  const printed = execFileSync('sh', shell, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 })
  const elapsedSeconds = (performance.now() - start) / 1000
  const { output, seconds: processorSeconds } = childSeconds(printed)
  if (JSON.parse(output).time !== time) {
    throw new Error(`${file} did not run in ${time} time`)
  }
  return { elapsedSeconds, processorSeconds }
}

function compiledRust(source: string): string | undefined {
  const binary = join(store, 'rust-node')
  const flags = ['--edition=2021', '-O', '-o', binary, join(import.meta.dirname, 'nodes', source)]
  if (
    process.platform === 'linux' &&
    spawnSync('rustc', flags, { stdio: 'inherit' }).error === undefined
  )
    return binary
  process.stdout.write('Rust is skipped: it needs rustc and Linux\n')
  return undefined
}

function measureEtcdSeed(): void {
  const flags =
    '--node-count 3 --time-limit 30 --rate 30 --nemesis partition,kill,pause --nemesis-interval 3'
  const secondsOf = (seeds: number) =>
    measure('../../examples/go/etcd-raft', 'virtual', `${flags} --test-count ${seeds}`, 'lin-kv')
      .processorSeconds
  secondsOf(1)
  const seconds = (secondsOf(11) - secondsOf(1)) / 10
  process.stdout.write(
    `etcd Go       ${secondsText(seconds * 1e6, { decimals: 2 })} of processor time per seed (target 0.3: ${seconds <= 0.3 ? 'met' : 'MISSED'})\n`,
  )
}

/** A copy of the example in which a read writes the newest copy back to a majority, so that a search goes on. */
function correctRegister(): string {
  const folder = join(store, 'register-source')
  cpSync(join(import.meta.dirname, '../examples/systems/register'), folder, { recursive: true })
  const server = join(folder, 'server.ts')
  const flaw = 'return newest.value'
  const source = readFileSync(server, 'utf8')
  if (!source.includes(flaw)) throw new Error(`the register no longer has '${flaw}'`)
  const writeBack = 'return exchangeWithMajority(key, newest).then(() => newest.value)'
  writeFileSync(server, source.replace(flaw, writeBack))
  return join(folder, 'register.system.ts')
}

/** Runs a search that holds in one thread. */
function search(command: string, system: string, seeds: number, more: readonly string[]) {
  const flags = ['--store', store, '--json', '--threads', '1', '--runs', String(seeds)]
  const shell = timed([process.execPath, command, 'test', system, ...flags, ...more])
  const env = { ...process.env, FENCED: '1' }
  const printed = execFileSync('sh', shell, { encoding: 'utf8', stdio: 'pipe', env })
  const { output, seconds } = childSeconds(printed)
  return { result: JSON.parse(output) as TestResult, seconds }
}

/** The mean processor time of a seed after the first, and the result of the whole search. */
function measureSeed(system: string, moreSeeds: number, flags: readonly string[] = []) {
  const command = bundleCommand(join(store, 'package'))
  // This fills the caches.
  search(command, system, 1, flags)
  const first = search(command, system, 1, flags)
  const { result, seconds } = search(command, system, moreSeeds + 1, flags)
  return { result, seconds: (seconds - first.seconds) / moreSeeds }
}

const processorText = (seconds: number) =>
  `${secondsText(seconds * 1e6, { decimals: 2 })} of processor time`

const targetText = (value: number, target: number) =>
  `target ${target}: ${value <= target ? 'met' : 'MISSED'}`

/** The processor time of the register's servers and clients on plain Node.js. */
async function plainSeconds(system: string, requests: number): Promise<number> {
  const cwd = mkdtempSync(join(store, 'plain-'))
  // Quorate compiles the server only once too.
  const source = readFileSync(join(dirname(system), 'server.ts'), 'utf8')
  writeFileSync(join(cwd, 'server.mjs'), stripTypeScriptTypes(source))
  const script = join(import.meta.dirname, 'plain-register.ts')
  const args = ['server.mjs', requests, ...(await freePorts(3))].map(String)
  const shell = timed([process.execPath, script, ...args])
  return childSeconds(execFileSync('sh', shell, { encoding: 'utf8', stdio: 'pipe', cwd })).seconds
}

async function measureRegister(): Promise<void> {
  const system = correctRegister()
  const searched = measureSeed(system, Number(chosen.seeds ?? 40))
  process.stdout.write(`http JavaScript ${processorText(searched.seconds)} per seed\n`)
  // A given fault replaces the random ones, and this one changes almost nothing.
  const { result, seconds } = measureSeed(system, 3, ['--fault', 'pause:n0@1s+1ms'])
  const replies = result.examinedInAllRuns?.['replies are linearizable']?.count
  if (replies === undefined) throw new Error('the search has not counted its replies')
  const requests = Math.round(replies / result.runs.length)
  const plain = await plainSeconds(system, requests)
  const ratio = seconds / plain
  process.stdout.write(
    `http JavaScript ${processorText(seconds)} for ${requests} requests without faults, and ${processorText(plain)} on plain Node.js: ${ratio.toFixed(1)} times as much (${targetText(ratio, 2)})\n`,
  )
}

function measureLock(name: string, example: string): void {
  if (name === 'redlock' && spawnSync('redis-server', ['--version']).error !== undefined)
    return void process.stdout.write('redlock is skipped: it needs redis-server\n')
  const system = join(import.meta.dirname, `../examples/systems/locks/${example}.system.ts`)
  const { seconds } = measureSeed(system, Number(chosen.seeds ?? 20))
  process.stdout.write(
    `${name} JavaScript ${processorText(seconds)} per seed (${targetText(seconds, 3)})\n`,
  )
}

const systems = {
  http: measureRegister,
  etcd3: () => measureLock('etcd3', 'etcd3-lock'),
  redlock: () => measureLock('redlock', 'redlock'),
}

try {
  for (const [language, source] of Object.entries(programs)) {
    if (language !== (chosen.language ?? language)) continue
    const file = language === 'Rust' ? compiledRust(source) : source
    if (file === undefined) continue
    if (!isTiny) {
      // These fill the caches of Node.js and of Go's compiler.
      measure(file, 'virtual', warmUp)
      if (language === 'Go') measure(file, 'real', warmUp)
    }
    for (const { name, target, flags } of sized(challenges, challenges.slice(0, 1))) {
      if (name !== (chosen.challenge ?? name)) continue
      const virtual = measure(file, 'virtual', sized(flags, warmUp))
      const real = measure(file, 'real', sized(flags, warmUp))
      const ratio = real.elapsedSeconds / virtual.processorSeconds
      const times = [
        `real time ${secondsText(real.elapsedSeconds * 1e6, { decimals: 1 })}`,
        `virtual time ${secondsText(virtual.processorSeconds * 1e6, { decimals: 1 })} of processor time`,
        `${secondsText(virtual.elapsedSeconds * 1e6, { decimals: 1 })} elapsed`,
      ].join(', ')
      const verdict = `target ${target}: ${ratio >= target ? 'met' : 'MISSED'}`
      process.stdout.write(
        `${name} ${language.padEnd(10)} ${times}: ${ratio.toFixed(1)} times as fast (${verdict})\n`,
      )
    }
  }
  if (!isTiny && (chosen.challenge ?? 'etcd') === 'etcd' && (chosen.language ?? 'Go') === 'Go')
    measureEtcdSeed()
  const hasJavaScript = (chosen.language ?? 'JavaScript') === 'JavaScript'
  for (const [name, measureSystem] of isTiny || !hasJavaScript ? [] : Object.entries(systems))
    if ((chosen.challenge ?? name) === name) await measureSystem()
} finally {
  rmSync(store, { recursive: true, force: true })
}
