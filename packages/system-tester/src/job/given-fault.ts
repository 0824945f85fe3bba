import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { deploymentOf, hostsInRoleOf, isLastingCrash, roleAllows } from '../harness/role-faults.ts'
import { nodeRolesOf, numberOf } from '../harness/settings.ts'
import { firstStart, type TestFault, waitsForFirstStart } from '../harness/test-fault.ts'
import { parseTestFault, type TestSettings } from '../index.ts'

/**
 * Parses a fault that the user has written. The simulator's parser sees `kill:n1` as `crash:1`, and its errors say so.
 * @param roles the role of each host, if the test is of a system
 * @throws RangeError that quotes the fault as it was written
 */
export function parseGivenFault(
  spec: string,
  nodeIds: readonly string[],
  roles?: NodeRoles,
): TestFault {
  try {
    return parseTestFault(spec, nodeIds, roles)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    const kind = /^(kill|power-loss|shutdown|snapshot|transfer|remove|disk-stall)\b/.exec(spec)?.[1]
    // oxlint-disable-next-line error-text/no-matching -- This decides nothing, and only restores the user's spelling.
    const why = error.message
      .replace(/^fault '.*?': /s, '')
      .replace(/\b(crash|reset|pause)(?=:TARGET| has no)/g, (name) => kind ?? name)
    throw new RangeError(`fault '${spec}': ${why}`)
  }
}

/** @throws RangeError for a kind of fault, given or random, that needs Maelstrom's messages */
export function checkFaultsOfSystem(kinds: readonly string[]): void {
  const ofMessages = kinds.find((kind) =>
    /^(duplicate|reorder|redeliver|drop|deliver|hold|repeat)$/.test(kind),
  )
  if (ofMessages)
    throw new RangeError(
      `${ofMessages} does not apply to a system, whose connections are ordered and reliable: try loss, delay or reset`,
    )
  const request = kinds.find((kind) => /^(snapshot|transfer|remove|members)$/.test(kind))
  if (request)
    throw new RangeError(
      `${request} does not apply to a system: make it a request of the system's client`,
    )
}

/** @throws RangeError for a fault that names a host whose role rules it out */
export function checkFaultsOfRoles(settings: TestSettings, specs: readonly string[]): void {
  const roles = nodeRolesOf(settings)
  for (const spec of specs) {
    const fault = parseGivenFault(spec, settings.nodeIds, roles)
    for (const host of hostsNamedBy(fault, settings)) {
      const why = roleRefusal(settings, fault, host)
      if (why !== undefined)
        throw new RangeError(`fault '${spec}': ${nodeName(roles, numberOf(host))} ${why}`)
    }
  }
}

/** @throws RangeError for a fault at a first start after which the test could never begin */
export function checkFirstStartFaults(settings: TestSettings, specs: readonly string[]): void {
  const roles = nodeRolesOf(settings)
  for (const spec of specs) {
    const fault = parseGivenFault(spec, settings.nodeIds, roles)
    if (!waitsForFirstStart(fault)) continue
    if (!roles) throw new RangeError(`fault '${spec}': only a system has the trigger ${firstStart}`)
    const { action, chain, forMicros } = fault
    const [first, ...later] = chain?.waits.map((wait) => Object(wait).trigger === firstStart) ?? []
    if (action.kind !== 'crash' || forMicros === undefined || !first || later.includes(true))
      throw new RangeError(
        `fault '${spec}': ${firstStart} must be the first trigger of a kill or a power loss with a duration, as in kill:it@${firstStart},write+1s`,
      )
  }
}

/**
 * A fault that draws its hosts is not refused. It spares those that would be too many.
 * @throws RangeError if the user's faults name more hosts of a role than may stop
 */
export function checkStoppedHosts(settings: TestSettings): void {
  const roles = nodeRolesOf(settings)
  const stopped = new Set<string>()
  for (const spec of settings.faults) {
    const fault = parseGivenFault(spec, settings.nodeIds, roles)
    if (!isLastingCrash(fault) || !('target' in fault.action)) continue
    const { kind } = fault.action.target
    const named = kind === 'nodes' ? hostsNamedBy(fault, settings) : []
    for (const host of kind === 'all' ? settings.nodeIds : named) {
      const { crashes, maxFaulty } = deploymentOf(settings, host)
      stopped.add(host)
      const down = hostsInRoleOf(settings, host).filter((one) => stopped.has(one))
      if (crashes === 'stop' && down.length > maxFaulty)
        throw new RangeError(
          `fault '${spec}': ${nodeName(roles, numberOf(host))} has maxFaulty ${maxFaulty}, but the faults stop ${listText(down)}`,
        )
    }
  }
}

function hostsNamedBy({ action }: TestFault, settings: TestSettings): readonly string[] {
  const target = 'target' in action ? action.target : undefined
  if (target?.kind === 'nodes') return target.nodes.map((node) => `n${node}`)
  const role = target?.kind === 'random' ? target.role : undefined
  const roles = nodeRolesOf(settings)
  if (role !== undefined) return settings.nodeIds.filter((_, node) => roles?.[node] === role)
  return action.kind === 'snapshot' ? settings.nodeIds : []
}

function roleRefusal(settings: TestSettings, fault: TestFault, host: string): string | undefined {
  const { crashes, takesSnapshots } = deploymentOf(settings, host)
  if (fault.action.kind === 'snapshot' && !takesSnapshots)
    return 'takes no snapshots: in a system, name a Redis that has neither an append-only file nor persistence turned off'
  if (roleAllows(settings, fault, host)) return undefined
  return crashes === 'never'
    ? "has crashes: 'never': choose another target, or change the role"
    : "has crashes: 'stop', so it never restarts: give a kill or a power loss without a duration"
}
