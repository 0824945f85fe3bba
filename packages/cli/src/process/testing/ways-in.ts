import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { RedisServer } from '@quorate/jobs/testing/redis-server'
import { solvedExercise } from '../../exercises/testing/solved-exercise.ts'
import { start } from '../../testing/command.ts'
import { firstOfFreePorts } from '../../testing/consecutive-ports.ts'

/** One way in which Quorate comes to run a user's code, in a `faultyProject`. */
export interface WayIn {
  /** The words of a command, or else a call of the library. */
  readonly command?: string
  readonly call?: string
  /** The callback that makes the mistake. */
  readonly place: string
  readonly onlyInThread?: true
  /** The exit code after the mistake (default: 2). */
  readonly exitCode?: number
  /** @returns more words for the command */
  prepare?(folder: string): Promise<readonly string[]>
  /** The command gives its work to a worker on Redis. */
  readonly hasWorker?: true
}

async function recordTrace(folder: string): Promise<string[]> {
  await start(['run', './protocol.mjs', '--for', '1s', '--trace', 'run.trace'], {}, folder).result
  return ['run.trace']
}

async function addExercise(folder: string): Promise<string[]> {
  const exercise = solvedExercise('raft', [['this.votes.add(from)', "mistake('handler', this)"]])
  cpSync(exercise, join(folder, 'exercise'), { recursive: true })
  const node = join(folder, 'exercise/node.ts')
  writeFileSync(node, `import { mistake } from '../mistake.mjs'\n${readFileSync(node, 'utf8')}`)
  return ['./exercise']
}

async function startRedis(): Promise<string[]> {
  return ['--engine', 'bullmq', '--redis', (await RedisServer.started()).url]
}

async function nodeAddresses(): Promise<string[]> {
  const port = await firstOfFreePorts(2)
  return ['--nodes', `127.0.0.1:${port}`, '--client-port', String(port + 1)]
}

const clientPort = async () => ['--port', String(await firstOfFreePorts(1))]
const shortTest = '--for 1s'
const testSystem = `test ./system.mjs ${shortTest}`
const linearizable = 'linearizable history.jsonl --model ./model.mjs'
const onRedis = {
  place: 'handler',
  onlyInThread: true,
  prepare: startRedis,
  hasWorker: true,
} as const

export const waysIn = {
  run: { command: 'run ./protocol.mjs --for 1s', place: 'handler' },
  'run, while loading': { command: 'run ./protocol.mjs', place: 'load' },
  'run of a chain': { command: 'run ./chain.mjs', place: 'rule' },
  list: { command: 'list ./protocol.mjs', place: 'load' },
  sweep: { command: 'sweep ./protocol.mjs --threads 1', place: 'handler', onlyInThread: true },
  check: { command: 'check ./protocol.mjs --threads 1', place: 'handler' },
  'check, in an invariant': { command: 'check ./protocol.mjs --threads 1', place: 'invariant' },
  'check, in the deep search': {
    command: 'check ./log.mjs --search deep --threads 1',
    place: 'handler',
    onlyInThread: true,
  },
  'check of an exercise': { command: 'check', place: 'handler', prepare: addExercise, exitCode: 1 },
  incentives: { command: 'incentives ./chain.mjs', place: 'rule', onlyInThread: true },
  compare: { command: 'compare ./log.mjs', place: 'handler', onlyInThread: true },
  replay: { command: 'replay', place: 'handler', prepare: recordTrace },
  lab: { command: 'lab ./protocol.mjs --no-open', place: 'load' },
  linearizable: { command: linearizable, place: 'model', exitCode: 3 },
  'linearizable, while loading': { command: linearizable, place: 'load', exitCode: 3 },
  test: { command: `${testSystem} --runs 1`, place: 'property' },
  'test, while loading': { command: testSystem, place: 'load' },
  'test, in its requests': { command: testSystem, place: 'requests' },
  'test, in a later seed': {
    command: `${testSystem} --budget 10m --threads 1`,
    place: 'property',
    onlyInThread: true,
  },
  'test of a workload': {
    command: `test -w ./workload.mjs --nodes 1 --for 1s --bin node.cjs`,
    place: 'property',
  },
  'sweep on a worker': { command: 'sweep ./log.mjs', ...onRedis },
  'check on a worker': { command: 'check ./log.mjs --search deep', ...onRedis },
  node: {
    command: 'node --protocol ./log.mjs --id 0 --data data',
    place: 'load',
    prepare: nodeAddresses,
  },
  up: { command: 'up ./log.mjs --nodes 1', place: 'handler', prepare: clientPort },
  chaos: { command: 'chaos ./log.mjs --for 5s', place: 'handler' },
  'run() of an object': {
    call: 'run({ protocol: object }, options)',
    place: 'handler',
  },
  'check() of an object': { call: 'check(object, options)', place: 'invariant' },
  'check() of a file': { call: "check('./log.mjs', options)", place: 'handler' },
  'sweep()': {
    call: "sweep({ scenario: { protocol: './log.mjs' } }, { ...options, threads: 1 })",
    place: 'handler',
    onlyInThread: true,
  },
  'incentives()': { call: "incentives('./chain.mjs', options)", place: 'rule', onlyInThread: true },
  // The error is printed only if the trial of the rule has given the console back.
  'run() of a coin': { call: "run({ protocol: './coin.mjs' }, options)", place: 'apply' },
  'compare()': {
    call: "compare({ protocols: ['./log.mjs'] }, options)",
    place: 'handler',
    onlyInThread: true,
  },
  'test()': { call: "test({ system: './system.mjs', runs: 1 }, options)", place: 'property' },
  'test(), while loading': { call: "test({ system: './system.mjs' }, options)", place: 'load' },
} as const satisfies { readonly [name: string]: WayIn }

export type WayName = keyof typeof waysIn
