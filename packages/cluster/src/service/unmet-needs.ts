import {
  type Host,
  microsPerSecond,
  type ParameterValues,
  type Protocol,
} from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { Experiment, planOf } from '@quorate/simulator/experiments'

/** Why a protocol cannot run as processes, as the rest of a sentence; undefined if it can. */
export function unmetNeed(
  protocol: Protocol,
  nodes: number,
  parameters: ParameterValues,
): string | undefined {
  if (hasNodesThat('stop', protocol))
    return "declares crashes: 'stop', but a process that has crashed starts again from its disk"
  if (protocol.shape === 'log' && protocol.requests.write === undefined)
    return 'takes no writes: give it a command write: { body: bytes }, or declare requests.write'
  if (
    protocol.shape === 'log' &&
    !(protocol.statusOf || protocol.leader || protocol.clients?.signs)
  )
    return 'does not say which node leads, and the others must forward requests to it: declare roles, roleOf and leader, or statusOf'
  const used = hostMembersUsed(protocol, nodes, parameters)
  if (used.has('lottery'))
    return 'needs a verifiable lottery, which only the simulator and the model checker have'
  if (used.has('expiringKeys'))
    return 'needs expiring keys, which only the simulator and the model checker have'
  if (used.has('sign') && protocol.shape === 'log' && protocol.family === 'crash')
    return "signs, but the nodes of a log with family: 'crash' have no keys: declare family: 'byzantine'"
  return undefined
}

/** The drift that a computer's quartz clock can reach. */
const quartzDriftPpm = 100

/** The assumptions of a protocol that processes cannot guarantee. Each text completes "the protocol assumes that". */
export function unmetAssumptions(protocol: Protocol): string[] {
  const { nodeRoles = {}, clocks, shape } = protocol
  const { lose, reorder } = channelFaultsOf(protocol)
  // No message is duplicated, since a link never sends a frame again. But a peer may still read from a broken
  // connection after it has accepted the next one.
  const faults = [...(lose ? [] : ['lose']), ...(reorder ? [] : ['reorder'])].join(' or ')
  const causes = lose ? 'a connection breaks' : 'a connection breaks or a send queue is full'
  const neverCrash = Object.keys(nodeRoles).filter((name) => nodeRoles[name]?.crashes === 'never')
  // A chain declares exact clocks by default, since its rules decide which timestamps are valid.
  const needsExactClocks =
    shape !== 'chain' && (clocks.largestJumpMicros === 0 || clocks.largestDriftPpm < quartzDriftPpm)
  return [
    faults !== '' && `channels do not ${faults} messages, but processes may do so when ${causes}`,
    neverCrash.length > 0 &&
      `nodes with the role ${neverCrash.join(' or ')} never crash, but any process may crash, and then starts again from its disk`,
    needsExactClocks &&
      `clocks ${clocks.largestJumpMicros === 0 ? 'do not jump' : `drift by at most ${clocks.largestDriftPpm} ppm`}, but a process uses its machine's clock, which drifts and may jump at a restart`,
  ].filter((assumption) => assumption !== false)
}

/** A declaration does not say what its class needs of a host, so a short simulation finds out. */
function hostMembersUsed(protocol: Protocol, nodes: number, parameters: ParameterValues) {
  const used = new Set<string | symbol>()
  const observed = (host: Host<unknown, unknown, string>) =>
    new Proxy(host, {
      get(target, name) {
        used.add(name)
        const member = Reflect.get(target, name)
        return typeof member === 'function' ? member.bind(target) : member
      },
    })
  const node = new Proxy(protocol.node, {
    construct: (target, [host, values]) => new target(observed(host), values as never),
  })
  const intervalMicros = blockIntervalOf({ protocol, parameters }) ?? microsPerSecond
  const plan = planOf({
    protocol: protocol.name,
    nodes,
    parameters,
    allowExcessFaults: true,
    ...(protocol.shape === 'chain' ? { workload: 'none' } : { clients: 1, thinkTime: '500ms' }),
    for: `${Math.ceil((3 * intervalMicros) / 1_000)}ms`,
  })
  new Experiment({ ...plan, node }).complete()
  return used
}
