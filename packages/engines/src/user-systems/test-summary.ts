import { secondsText } from '@quorate/core/base/quantity'
import { pluralize } from '@quorate/core/experiments'
import { displayName } from '@quorate/core/model'
import { statusOf } from '@quorate/core/model/verdict'
import { type DelayKind, parseDelayName } from '@quorate/core/user-systems/harness/delays'
import { hostsOf } from '@quorate/core/user-systems/harness/settings'
import type { TestFault } from '@quorate/core/user-systems/harness/test-fault'
import { propertyFinding } from '@quorate/core/user-systems/history/properties'
import {
  type CheckedRun,
  faultWords,
  historyWords,
  type PlannedRequest,
  type Shrunk,
  type TestProperty,
  type TestRun,
} from '@quorate/core/user-systems/index'
import {
  evidenceOf,
  type HarshModel,
  schedulesPerModel,
} from '@quorate/core/user-systems/results/shrink'
import { verdictWords } from '../output/verdict-style.ts'
import type { TestOutcome } from './test-session.ts'

/** An outcome with at least one finished run, and what the command knows about it. */
export interface Finding extends TestOutcome {
  readonly shown: CheckedRun
  readonly realTimeReason: string | undefined
  readonly wallSeconds: number
  readonly interrupted: boolean
  /** The commands that run the shown seed and the shrunk plan again. */
  readonly replay: string
  readonly shrunkReplay: string | undefined
  /** Undefined if nothing is stored. */
  readonly storePath: string | undefined
}

const maxListed = 12
const lastLogLines = 12

const count = (value: number) => value.toLocaleString('en', { useGrouping: true })

export function headline({ shown: { run }, isVirtual, seeds }: Finding): string {
  const { workload, nodeIds } = run.plan.settings
  const range =
    seeds.length > 1 ? `seeds ${seeds[0]?.seed} to ${seeds.at(-1)?.seed}` : `seed ${run.plan.seed}`
  return `${workload}, ${pluralize(nodeIds.length, run.connections ? 'host' : 'node')}, ${range}, in ${isVirtual ? 'virtual' : 'real'} time`
}

/** A property's name, its marked status, and why it has that status. */
export function propertyRow(property: TestProperty): [name: string, status: string, why: string] {
  const { name, detail, examined } = property
  const status = statusOf(propertyFinding(property))
  const words = status === 'not exercised' ? `– ${status}` : verdictWords[status]
  return [displayName(undefined, name), words, detail ?? examined?.text ?? '']
}

/** The measurements of the shown run, as labels and texts. */
export function figureRows(finding: Finding): (readonly [label: string, text: string])[] {
  const { run, report } = finding.shown
  const {
    operations,
    messages,
    stableLatenciesMs: stable,
    faults,
    missedFaults,
    lostWrites,
  } = report
  // A node that fails ends the run at once.
  const unfinished = operations.invoked - operations.ok - operations.fail - operations.info
  const rows: (readonly [string, string] | false | undefined)[] = [
    run.workload.system && ['hosts', hostsText(run.workload.system.roles)],
    finding.seeds.length > 1 && ['seeds', seedsText(finding)],
    [
      'operations',
      `${count(operations.invoked)}: ${count(operations.ok)} ok, ${count(operations.fail)} failed, ${count(operations.info)} unknown${unfinished > 0 ? `, ${count(unfinished)} unfinished` : ''}`,
    ],
    [
      'messages',
      `${count(messages.servers)} ${run.connections ? 'on connections' : 'between nodes and services'}, ${Number(messages.perOperation.toFixed(2))} per operation`,
    ],
    stable?.['1'] !== undefined && [
      'stable latency',
      `median ${stable['0.5']} ms, p95 ${stable['0.95']} ms, p99 ${stable['0.99']} ms, max ${stable['1']} ms`,
    ],
    faults.length > 0 && ['faults', listed(faults, ' ', 4)],
    run.plan.isSwarm && [
      'latency',
      `${run.plan.settings.latencyMs} ms, ${run.plan.settings.latencyDistribution}`,
    ],
    missedFaults.length > 0 && !run.plan.isSwarm && ['did not strike', listed(missedFaults, ' ')],
    lostWrites.length > 0 && [
      'lost writes',
      listed(
        lostWrites.map(({ node, what }) => `${node}: ${what}`),
        '; ',
        2,
      ),
    ],
    [
      'time',
      `${secondsText(report.testSeconds * 1e6, { decimals: 1 })} of the test; the command took ${secondsText(finding.wallSeconds * 1e6, { decimals: 1 })}`,
    ],
    finding.isVirtual && finding.isReplayable !== false
      ? ['trace hash', run.trace.hash]
      : ['replay', notReplayable(finding)],
  ]
  return rows.filter((row) => row !== false && row !== undefined)
}

function seedsText({ seeds, shown: { report } }: Finding): string {
  const seedsWith = (verdict: string) =>
    seeds.filter((one) => one.verdict === verdict).map(({ seed }) => seed)
  const [violated, inconclusive] = [seedsWith('violated'), seedsWith('inconclusive')]
  const undecided = report.verdict === 'held' ? 'exercised too little' : 'had no verdict'
  const parts = [
    `${seedsWith('held').length} of ${seeds.length} held`,
    violated.length > 0 && `${listed(violated)} failed`,
    inconclusive.length > 0 && `${listed(inconclusive)} ${undecided}`,
  ]
  return `${parts.filter(Boolean).join('; ')}. This is seed ${report.seed}`
}

/** `server n0, n1; client n2`. */
function hostsText(roles: ReadonlyMap<string, string>): string {
  const namesOf = (role: string) => [...roles.keys()].filter((name) => roles.get(name) === role)
  return [...new Set(roles.values())].map((role) => `${role} ${listed(namesOf(role))}`).join('; ')
}

function notReplayable({ isVirtual, shown }: Finding): string {
  const remedy = shown.run.workload.system ? '' : '. Confirm the result with --real-time'
  return isVirtual
    ? `not replayable: a second run of this seed was different, so something in the program escapes virtual time${remedy}`
    : 'not replayable: in real time, the seed fixes only the requests and the faults'
}

function listed(items: readonly (string | number)[], separator = ', ', max = maxListed): string {
  return (
    items.slice(0, max).join(separator) +
    (items.length > max ? ` and ${items.length - max} more` : '')
  )
}

const maxWarningsOfKind = 3

/** What the user should know, although it violates nothing. */
export function warnings({ run, report }: CheckedRun): string[] {
  const silent = report.silentNodes.map(
    ({ node, sinceSeconds }) =>
      `${node} has printed no message since a request at ${secondsText(sinceSeconds * 1e6, { decimals: 3 })}: it may hang or spin`,
  )
  const thrown = report.exceptions.map(
    ({ node, text, count: times }) =>
      `${node} logged ${times === 1 ? 'an exception' : `an exception ${times} times`}: ${text}`,
  )
  // Many systems have no leader, and their search aims at one unasked.
  const isUnasked = run.connections && run.plan.isSwarm
  const isUnaimed = run.nemesis.hasGuessedLeader && run.facts.leader === undefined && !isUnasked
  return [
    ...joinNodes(report.warnings).slice(0, 2 * maxWarningsOfKind),
    ...silent.slice(0, maxWarningsOfKind),
    ...thrown.slice(0, maxWarningsOfKind),
    ...(isUnaimed
      ? ['faults for the leader struck random nodes, since no node logged "[quorate] leader TERM"']
      : []),
  ]
}

/** Joins sentences that differ only in their first word, which is a node's name. */
function joinNodes(sentences: Iterable<string>): string[] {
  const nodesByWords = new Map<string, string[]>()
  for (const sentence of sentences) {
    const space = sentence.indexOf(' ')
    const words = sentence.slice(space)
    nodesByWords.set(words, [...(nodesByWords.get(words) ?? []), sentence.slice(0, space)])
  }
  return [...nodesByWords].map(([words, nodes]) => listed(nodes) + words)
}

const modelWords = {
  reordering: [
    '--ordered-links',
    'messages that overtake others on their link, which one TCP connection never allows',
  ],
  posixFileSystem: ['--file-system ext4', 'a loss that POSIX allows, and ext4 by default does not'],
} as const

const delayWords: { readonly [kind in DelayKind]: string } = {
  files: 'other things happen while a file operation is under way',
  crypto: 'other things happen while a call of crypto is under way',
  zlib: 'other things happen while a call of zlib is under way',
  dns: 'other things happen while a name is looked up',
  immediates: 'other things happen between two callbacks of setImmediate',
  poll: 'sockets are read late, so that writes are joined or handled in one turn of the event loop',
  split: 'the data on a socket arrives in parts, which need not be whole messages',
}

/** The delays that a failure needs. If the shrinker has not finished, only a single kind is known to matter. */
function delaySentences({ run: { plan }, isMinimal }: Shrunk): string[] {
  const left = (plan.delays?.only ?? []).flatMap((name) => parseDelayName(name) ?? [])
  const kinds = [...new Set(left.map(({ kind }) => kind))]
  if (!isMinimal && kinds.length > 1) return []
  return kinds.map((kind) => {
    const nodes = left.filter((one) => one.kind === kind).map(({ node }) => node)
    return `It needs a delay on ${listed(nodes)}: ${delayWords[kind]}`
  })
}

/** Which delays a failure needs, and whether it needs each of the harsh models that was tried. */
export function modelSentences(shrunk: Shrunk): string[] {
  const ofModels = Object.entries(shrunk.needs).map(([model, isNeeded]) => {
    const [flag, harshness] = modelWords[model as HarshModel]
    return isNeeded
      ? `With ${flag}, it did not fail under ${schedulesPerModel} seeds. So it seems to need ${harshness}`
      : `It also fails with ${flag}`
  })
  return [...delaySentences(shrunk), ...ofModels]
}

function invokedRequests({ plan, clients }: TestRun): PlannedRequest[] {
  return plan.requests.filter((request) => clients.invoked.has(request))
}

export function sizeText({ run }: CheckedRun): string {
  const { length } = invokedRequests(run)
  const hasOnlyFinal = length === 0 && run.clients.history.some(({ isFinal }) => isFinal)
  const requests = hasOnlyFinal ? 'only the final requests' : pluralize(length, 'request')
  return `${requests}, ${pluralize(run.plan.faults.length, 'fault')}`
}

/** The test ends all faults soon after `endMicros`, so a longer duration is not the one that the diagram shows. */
function durationClause({ action, atMicros, forMicros }: TestFault, endMicros: number): string {
  if (forMicros === undefined || 'message' in action) return ''
  if (atMicros + forMicros > endMicros) return ', until after the last request'
  return forMicros < 1_000 ? ', for an instant' : `, for ${secondsText(forMicros, { decimals: 3 })}`
}

/**
 * The faults, lost writes and requests of a run in the order of time, as a time and a sentence each.
 * If there are over `maxRows`, the faults are kept first, then the lost writes, and then the latest requests.
 */
export function planRows(run: TestRun, maxRows = Number.POSITIVE_INFINITY): string[][] {
  const { plan, nemesis } = run
  const { clients: nodeIds } = hostsOf(plan.settings)
  const ofDisks = nemesis.lostWrites.map(
    ({ atMicros, node, what }) => [atMicros, `${node}’s disk: ${what}`] as const,
  )
  const ofFaults = nemesis.struck.map(
    (fault) => [fault.atMicros, faultWords(fault) + durationClause(fault, plan.endMicros)] as const,
  )
  const ofRequests = invokedRequests(run).map(
    ({ atMicros, client, f, value }) =>
      [
        atMicros,
        historyWords({ type: 'invoke', node: nodeIds[client % nodeIds.length] ?? '', f, value }),
      ] as const,
  )
  const others = [...ofFaults, ...ofDisks].slice(0, maxRows)
  const firstRequest = Math.max(0, ofRequests.length - (maxRows - others.length))
  const rows = [...others, ...ofRequests.slice(firstRequest)]
    .sort(([one], [other]) => one - other)
    .map(([micros, text]) => [secondsText(micros, { decimals: 3 }), text])
  const leftOut = ofFaults.length + ofDisks.length + ofRequests.length - rows.length
  return leftOut === 0 ? rows : [...rows, ['', `and ${leftOut} more`]]
}

/** The events of the history that show the first violation. */
export function evidenceRows(checked: CheckedRun): string[][] {
  return evidenceOf(checked)
    .slice(0, maxListed)
    .map((event) => [secondsText(event.timeMicros, { decimals: 3 }), historyWords(event)])
}

/** Node.js's own stack frames, and those of the adapter, would push the cause of a crash out of a short excerpt. */
export function withoutRuntimeFrames(log: string): string {
  return log
    .slice(-50_000)
    .replace(/^ +at .*(\bnode:|packages[\\/](cli[\\/]bundle|engines[\\/]src)).*\n/gm, '')
}

export function lastLines(log: string, max = lastLogLines): string[] {
  return log.trim() === ''
    ? []
    : log
        .slice(-500 * max)
        .trimEnd()
        .split('\n')
        .slice(-max)
}
