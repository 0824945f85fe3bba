import { didYouMean } from '@quorate/primitives/nearest-name'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { triggersIn } from '@quorate/simulator/simulation/triggers/timing'
import { supportFor } from '../harness/facts.ts'
import { hostsOf, isExtraFaultKind, nodeRolesOf } from '../harness/settings.ts'
import {
  isOnNetwork,
  isOutage,
  isPointTrigger,
  type OperatorKind,
  parseTestFault,
  slowsDisk,
} from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyResult } from '../history/properties.ts'
import type { TestProperty } from './test-property.ts'

// A fault that touched nothing is no evidence.

export function faultCoverage(run: TestRun): TestProperty[] {
  return [
    ...networkCoverage(run),
    ...electionCoverage(run),
    ...diskCoverage(run),
    ...syncCoverage(run),
    ...operatorCoverage(run),
    ...simulationCoverage(run),
    ...clientCoverage(run),
    ...pointCoverage(run),
  ]
}

/** After a key has been renamed, a test that waits for its crash point must not hold. */
function pointCoverage({ plan: { settings }, crashPoints, injector }: TestRun): TestProperty[] {
  const parse = (spec: string) => parseTestFault(spec, settings.nodeIds, nodeRolesOf(settings))
  const pointsIn = (spec: string) => triggersIn(parse(spec)).filter(isPointTrigger)
  const given = crashPoints ? settings.faults.flatMap(pointsIn) : []
  if (given.length === 0) return []
  const missed = injector.missed.flatMap(pointsIn).find((trigger) => given.includes(trigger))
  const names = crashPoints?.all.map(({ name }) => name) ?? []
  const name = missed?.replace(/^(before|after)-/, '')
  const undecided =
    name !== undefined && names.includes(name)
      ? `no host that the fault may strike reached ${name} after the fault’s time`
      : name &&
        `no host reached ${name}${didYouMean(name, names) || ': --json lists the points in crashPoints'}`
  const result = propertyResult(
    'each given crash point is struck',
    examined(given.length, 'point'),
    undefined,
    undecided,
  )
  return [{ ...result, needsOneSeed: true }]
}

/** A real clock stands almost still during a run, so whatever expires by it is never tested. */
function simulationCoverage({ uncontrolled: [detail] }: TestRun): TestProperty[] {
  const name = 'nothing escapes virtual time'
  return detail === undefined ? [] : [{ name, verdict: 'inconclusive', detail }]
}

/** A request that ends with such an error has an unknown outcome, which any model allows. */
function clientCoverage({ incidents: { firstMistake } }: TestRun): TestProperty[] {
  if (!firstMistake) return []
  const detail = `${firstMistake.node} ${firstMistake.text}`
  return [{ name: "the client's functions run", verdict: 'inconclusive', detail }]
}

/** In virtual time a node cannot open a socket, so nodes without messages really need none. */
function networkCoverage(run: TestRun): TestProperty[] {
  const { injector, network, realTime, plan, workload, messageCounts } = run
  if (!realTime || plan.settings.nodeIds.length < 2 || !injector.struck.some(isOnNetwork)) return []
  const name = 'network faults reach the nodes’ messages'
  const isSilent = messageCounts.servers === 0 && workload.needsMessages?.(plan.settings) !== false
  const why = realTime.usesSockets
    ? 'the nodes have sockets of their own'
    : isSilent && 'no node printed a message for another'
  const undecided = why
    ? `${why}, so partitions and other network faults may have touched nothing: send all messages through standard output`
    : undefined
  return [propertyResult(name, examined(network.affected, 'message'), undefined, undecided)]
}

/** Random faults that never outlast a timeout leave failover untested. A user who names a fault may well want a short one. */
function electionCoverage({ plan: { settings }, injector, facts }: TestRun): TestProperty[] {
  const areDrawn = !settings.randomFaults.every(isExtraFaultKind) && injector.struck.some(isOutage)
  if (!areDrawn || facts.terms === 0 || hostsOf(settings).servers.length < 2) return []
  const undecided =
    facts.terms > 1
      ? undefined
      : 'no node reported that it leads a second term, so the faults may have been shorter than the nodes’ timeouts. Run more seeds, or give a longer fault, such as --fault isolate:leader@5s+300s --for 320s'
  const elections = examined(facts.terms - 1, 'election')
  const result = propertyResult('faults lead to a new election', elections, undefined, undecided)
  return [{ ...result, needsOneSeed: true }]
}

/** Data that a crash cannot reach would hide any missing sync, and any reply that comes before its write. */
function diskCoverage({ injector, disks }: TestRun): TestProperty[] {
  const losesPower = injector.struck.some((fault) => fault.losesPower)
  const name = losesPower
    ? 'power loss reaches every file'
    : 'a kill within a step reaches every file'
  if (losesPower && disks.size === 0)
    return [{ name, verdict: 'inconclusive', detail: 'this program has no simulated disk' }]
  for (const [node, disk] of disks) {
    const how = losesPower ? disk.escape : disk.unseenChange
    if (how !== undefined) return [{ name, verdict: 'inconclusive', detail: `${node} ${how}` }]
  }
  return []
}

function syncCoverage({ injector, nodes }: TestRun): TestProperty[] {
  if (!injector.struck.some(slowsDisk)) return []
  const count = [...nodes.values()].reduce((sum, node) => sum + node.delayedSyncs, 0)
  // In some seeds the slow node is down or cut off, and has nothing to sync.
  const undecided = count > 0 ? undefined : 'no node synced while its disk was slow'
  const result = propertyResult(
    'slow disks delay syncs',
    examined(count, 'sync'),
    undefined,
    undecided,
  )
  return [{ ...result, needsOneSeed: true }]
}

/** Only a transfer has an effect that facts can show. */
const requestNames: { readonly [kind in OperatorKind]: string } = {
  snapshot: 'nodes accept requests for snapshots',
  transfer: 'leadership is transferred on request',
  remove: 'nodes accept requests to remove members',
}

function operatorCoverage({ operator, facts }: TestRun): TestProperty[] {
  return [...operator.requests].map(([kind, { asked, done, error }]) => {
    const effective = kind === 'transfer' ? (operator.completedTransfers ?? done) : done
    const whyNone = () => {
      if (!facts.supports(kind))
        return `no node has reported "[quorate] supports ${supportFor[kind]}"`
      if (asked === 0)
        return 'no request was made: a transfer needs a node that does not lead, and a removal a second node'
      return done > 0
        ? 'a transfer was accepted, but the node that it names never reported that it leads'
        : `none of ${asked} requests succeeded; the last ended with ${error ?? 'no reply'}`
    }
    const result = propertyResult(
      requestNames[kind],
      examined(effective, 'request'),
      undefined,
      effective > 0 ? undefined : whyNone(),
    )
    return { ...result, needsOneSeed: true }
  })
}
