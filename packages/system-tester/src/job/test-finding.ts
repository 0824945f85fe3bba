import { pluralize, secondsText, timeSpan, timeText } from '@quorate/primitives/quantity'
import { statusOf } from '@quorate/protocol-api/contract/verdict'
import { nodesText } from '@quorate/protocol-api/text/caption-text'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { verdictWords } from '@quorate/reports/output/verdict-style'
import { type FunctionCoverage, functionCoverageOf } from '../function-coverage/coverage-facts.ts'
import { coverageLogOf } from '../function-coverage/coverage-log.ts'
import { coverageRows } from '../function-coverage/coverage-text.ts'
import { propertyFinding, propertyResult } from '../history/properties.ts'
import type { CheckedRun, PlannedRequest, TestProperty, TestRun } from '../index.ts'
import { HostNames } from '../results/host-names.ts'
import { crashPointsText, type StruckPoint, totalCrashPoints } from './crash-point-tally.ts'
import { type ExaminedByProperty, examinedTotals } from './examined-totals.ts'
import { exitRows, exitWarnings, type RoleExits, totalExits } from './exit-tally.ts'
import { type RoleFaults, type StruckKind, totalFaults, untriedKinds } from './fault-tally.ts'
import { secondLookText } from './second-look-tally.ts'
import type { Shard } from './shard.ts'
import type { TestOutcome } from './test-session.ts'

/** An outcome with at least one finished run, and what the command knows about it. */
export interface Finding extends TestOutcome {
  readonly shown: CheckedRun
  readonly realTimeReason: string | undefined
  /** A sentence for each ready role, which says what has run in it. */
  readonly services: readonly string[]
  /** The kinds of run that a search has left out. */
  readonly untriedRunKinds: readonly string[]
  readonly wallSeconds: number
  readonly interrupted: boolean
  /** The commands that run the shown seed and the shrunk plan again. */
  readonly replay: string
  readonly shrunkReplay: string | undefined
  /** Of the shrunk run, if there is one. Undefined if nothing is violated. */
  readonly explanation: Explanation | undefined
  /** Undefined if nothing is stored. */
  readonly storePath: string | undefined
  readonly shard?: Shard | undefined
}

const maxListed = 12

const count = (value: number) => value.toLocaleString('en', { useGrouping: true })

/** The program, its size, the seeds and the kind of time. */
export function subjectText({ shown: { run }, isVirtual, seeds, shard }: Finding): string {
  const { workload, nodeIds } = run.plan.settings
  // A shard skips the seeds of the other shards.
  const some = shard ? `${seeds.length} of the ` : ''
  const tried =
    seeds.length > 1
      ? `${some}seeds ${seeds[0]?.seed} to ${seeds.at(-1)?.seed}`
      : `seed ${run.plan.seed}`
  const range = shard ? `shard ${shard.index}/${shard.count}, ${tried}` : tried
  return `${workload}, ${pluralize(nodeIds.length, run.connections ? 'host' : 'node')}, ${range}, in ${isVirtual ? 'virtual' : 'real'} time`
}

/** Over all seeds of a system. A violation ends the search early, so it has no coverage. */
export function coverageOf({ shown, seeds }: Finding): FunctionCoverage | undefined {
  const log = coverageLogOf(shown.run)
  if (!log || shown.report.verdict === 'violated') return undefined
  const ofSeeds = seeds.flatMap(({ runs }) => runs).flatMap(({ coverage }) => coverage)
  // This thread's log also has the runs that belong to no seed's result.
  return functionCoverageOf([...log.facts, ...ofSeeds])
}

/** Undefined for a single run, and for a violation, whose report is about one run. */
export function examinedInAllRuns({ shown, seeds }: Finding): ExaminedByProperty | undefined {
  const runs = seeds.flatMap((seed) => seed.runs)
  if (runs.length < 2 || shown.report.verdict === 'violated') return undefined
  return examinedTotals(runs.map(({ examined }) => examined))
}

/** The properties of the shown run, with what they have examined in all seeds. */
export function propertiesOf(finding: Finding): TestProperty[] {
  const totals = new Map(Object.entries(examinedInAllRuns(finding) ?? {}))
  const { properties } = finding.shown.report
  const ofShown = properties.map((property) => {
    const total = property.detail === undefined && totals.get(property.name)
    return total ? { ...property, ...propertyResult(property.name, total) } : property
  })
  const ofOthers = [...totals].filter(([name]) => !properties.some((one) => one.name === name))
  return [...ofShown, ...ofOthers.map(([name, total]) => propertyResult(name, total))]
}

/** A property's name, its marked status, and why it has that status. */
export function propertyRow(
  property: TestProperty,
  run: TestRun,
): [name: string, status: string, why: string] {
  const { name, detail, examined } = property
  const status = statusOf(propertyFinding(property))
  const words = status === 'not exercised' ? `– ${status}` : verdictWords[status]
  return [
    name,
    words,
    (detail && new HostNames(run).inDetail(detail, name)) ?? examined?.text ?? '',
  ]
}

type Row = readonly [label: string, text: string]

const present = (rows: readonly (Row | false | undefined)[]) =>
  rows.filter((row) => row !== false && row !== undefined)

/** What all seeds together have done, as labels and texts. */
export function totalRows(finding: Finding): Row[] {
  const { system } = finding.shown.run.workload
  const coverage = coverageOf(finding)
  return present([
    finding.seeds.length > 1 && ['seeds', seedsText(finding)],
    system && ['hosts', hostsText(system.roles)],
    finding.services.length > 0 && ['services', finding.services.join(' ')],
    ...(coverage ? coverageRows(coverage) : []),
    crashPointsRow(finding),
    secondLookRow(finding),
    overlapRow(finding),
    ...exitRows(exitsOf(finding)),
  ])
}

/** The measurements of the shown run. */
export function figureRows(finding: Finding): Row[] {
  const { run, report } = finding.shown
  const { operations, messages, stableLatenciesMs: stable, faults } = report
  const missedFaults = missedFaultsOf(finding)
  // A node that fails ends the run at once.
  const unfinished = operations.invoked - operations.ok - operations.fail - operations.info
  return present([
    run.plan.settings.concurrency > 0 && [
      'operations',
      `${count(operations.invoked)}: ${count(operations.ok)} ok, ${count(operations.fail)} failed, ${count(operations.info)} unknown${unfinished > 0 ? `, ${count(unfinished)} unfinished` : ''}`,
    ],
    [
      'messages',
      `${count(messages.servers)} ${run.connections ? 'on connections' : 'between nodes and services'}${run.plan.settings.concurrency > 0 ? `, ${Number(messages.perOperation.toFixed(2))} per operation` : ''}`,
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
    missedFaults.length > 0 && ['did not strike', listed(missedFaults, ' ')],
    ...diskRows(finding.shown),
    [
      'time',
      `${secondsText(report.testSeconds * 1e6, { decimals: 1 })} of the test; the command took ${secondsText(finding.wallSeconds * 1e6, { decimals: 1 })}`,
    ],
    finding.isVirtual && finding.isReplayable !== false
      ? ['trace hash', run.trace.hash]
      : ['replay', notReplayable(finding)],
  ])
}

/** The faults of the shown run that had no effect. A search draws many that only may strike, so it lists none. */
export function missedFaultsOf({
  shown: { run, report },
  isStoredPlan,
}: Finding): readonly string[] {
  return !run.plan.isSwarm || isStoredPlan ? report.missedFaults : []
}

/** What the power losses have lost, and what each Redis has come back with. */
function diskRows({ run, report }: CheckedRun): [string, string][] {
  const names = new HostNames(run)
  const rows = {
    'lost writes': report.lostWrites.map(({ node, what }) => `${names.of(node)}: ${what}`),
    restarts: report.restarts.map(({ node, what }) => `${names.of(node)} ${what}`),
  }
  return Object.entries(rows)
    .filter(([, items]) => items.length > 0)
    .map(([label, items]) => [label, listed(items, '; ', 2)])
}

/** Over all seeds. */
export function exitsOf({ seeds }: Finding): RoleExits[] {
  return totalExits(seeds.flatMap(({ runs }) => runs).flatMap(({ exits }) => exits))
}

/** Over all seeds. */
export function crashPointsOf({ seeds }: Finding): StruckPoint[] {
  return totalCrashPoints(seeds.flatMap(({ runs }) => runs).flatMap((one) => one.crashPoints))
}

/** Over all seeds. */
export function faultsOf({ seeds }: Finding): RoleFaults[] {
  return totalFaults(seeds.flatMap(({ runs }) => runs).flatMap(({ faults }) => faults))
}

export function untriedFaultsOf(finding: Finding): StruckKind[] {
  return untriedKinds(faultsOf(finding), finding.shown.run.workload.system !== undefined)
}

/** The faults that a user names are not meant to reach every point, so only a search has any. */
export function searchedCrashPoints(finding: Finding): StruckPoint[] {
  return finding.shown.run.plan.isSwarm && !finding.isStoredPlan ? crashPointsOf(finding) : []
}

function crashPointsRow(finding: Finding): Row | false {
  const points = searchedCrashPoints(finding)
  return points.length > 0 && ['crash points', crashPointsText(points)]
}

function secondLookRow({ shown: { run }, seeds }: Finding): Row | undefined {
  const rounds = seeds.flatMap(({ runs }) => runs).map(({ finalRounds }) => finalRounds)
  return run.workload.system && ['second look', secondLookText(rounds)]
}

/** Two leaders for a short time violate nothing, but a user who has no fence must know of them. */
export function overlapRow({ seeds }: Finding): Row | undefined {
  const overlapping = seeds
    .flatMap(({ runs }) => runs)
    .filter(({ leaderOverlapMs }) => leaderOverlapMs !== undefined)
  const [worst] = overlapping.sort(
    (one, other) => (other.leaderOverlapMs ?? 0) - (one.leaderOverlapMs ?? 0),
  )
  return (
    worst && [
      'two leaders',
      `both running for up to ${timeSpan(1_000 * (worst.leaderOverlapMs ?? 0))}, in seed ${worst.seed}`,
    ]
  )
}

/** `seed 8 failed; 7 seeds held`. */
export function seedsText({ seeds, shown: { report } }: Finding): string {
  const seedsWith = (verdict: string) =>
    seeds.filter((one) => one.verdict === verdict).map(({ seed }) => seed)
  const named = (list: readonly number[]) =>
    list.length > maxListed ? `seeds ${listed(list)}` : nodesText(list, 'seed')
  const [violated, inconclusive] = [seedsWith('violated'), seedsWith('inconclusive')]
  const lackOnlyEvidence = seeds.every(
    (one) => one.verdict !== 'inconclusive' || one.lacksOnlyEvidence,
  )
  const undecided =
    report.verdict !== 'inconclusive' && lackOnlyEvidence
      ? 'exercised too little'
      : 'had no verdict'
  const { length: held } = seedsWith('held')
  const parts = [
    violated.length > 0 && `${named(violated)} failed`,
    inconclusive.length > 0 && `${named(inconclusive)} ${undecided}`,
    held > 0 &&
      `${held === seeds.length ? 'all ' : ''}${pluralize(held, held === seeds.length ? 'seed' : 'other seed')} held`,
  ]
  const isClear =
    report.verdict === 'held' || (violated.length === 1 && violated[0] === report.seed)
  return parts.filter(Boolean).join('; ') + (isClear ? '' : `. This is seed ${report.seed}`)
}

/** `server n0, n1; client n2`. */
function hostsText(roles: ReadonlyMap<string, string>): string {
  const namesOf = (role: string) => [...roles.keys()].filter((name) => roles.get(name) === role)
  return [...new Set(roles.values())].map((role) => `${role} ${listed(namesOf(role))}`).join('; ')
}

export function notReplayable({ isVirtual, shown }: Finding): string {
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
export function warnings(finding: Finding, leftOut?: 'exceptions' | 'half-open'): string[] {
  const { run, report } = finding.shown
  const exits = exitsOf(finding)
  const isUncaught = (text: string) =>
    exits.some((role) => role.uncaughtExceptions.some((one) => one.text.startsWith(text)))
  const silent = report.silentNodes.map(
    ({ node, sinceSeconds }) =>
      `${node} has printed no message since a request at ${timeText(sinceSeconds * 1e6)}: it may hang or spin`,
  )
  const thrown = report.exceptions
    .filter(({ text }) => leftOut !== 'exceptions' && !isUncaught(text))
    .map(
      ({ node, text, count: times }) =>
        `${node} logged ${times === 1 ? 'an exception' : `an exception ${times} times`}: ${text}`,
    )
  // Many systems have no leader, and their search aims at one unasked.
  const isUnasked = run.connections && run.plan.isSwarm
  const isUnaimed = run.injector.hasGuessedLeader && run.facts.leader === undefined && !isUnasked
  const names = new HostNames(run)
  const halfOpen = leftOut === 'half-open' ? (run.connections?.halfOpen ?? []) : []
  // A violation's report is about one run anyway.
  const where =
    finding.seeds.length > 1 && report.verdict !== 'violated' ? `in seed ${report.seed}, ` : ''
  const ofRun = [
    ...joinNodes(report.warnings.filter((one) => !halfOpen.includes(one))).slice(
      0,
      2 * maxWarningsOfKind,
    ),
    ...silent.slice(0, maxWarningsOfKind),
    ...thrown.slice(0, maxWarningsOfKind),
    ...(isUnaimed
      ? ['faults for the leader struck random nodes, since no node logged "[quorate] leader TERM"']
      : []),
  ].map((sentence) => where + names.inOwnWords(sentence))
  return [...exitWarnings(exits), ...ofRun]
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

function invokedRequests({ plan, clients }: TestRun): PlannedRequest[] {
  return plan.requests.filter((request) => clients.invoked.has(request))
}

export function sizeText({ run }: CheckedRun): string {
  if (run.plan.settings.concurrency === 0) return pluralize(run.plan.faults.length, 'fault')
  const { length } = invokedRequests(run)
  const hasOnlyFinal = length === 0 && run.clients.history.some(({ isFinal }) => isFinal)
  const requests = hasOnlyFinal ? 'only the final requests' : pluralize(length, 'request')
  return `${requests}, ${pluralize(run.plan.faults.length, 'fault')}`
}
