import { longestOutageSpacings } from '@quorate/properties/chain/longest-outage'
import {
  type AnyNodeClass,
  type Attack,
  type DefinedProtocol,
  microsPerMillisecond,
  type ParameterDeclarations,
  type ParameterValues,
  parameterValues,
} from '@quorate/protocol-api'
import { chainDeclaration, chainParameters } from '@quorate/protocols/chains/chain-node'
import {
  defineProtocol,
  type ProtocolDeclaration,
} from '@quorate/protocols/define-protocol/define-protocol'
import { LinkedBlock, noBlocks } from './block.ts'
import { builtInPolicy, type PolicyChoices, policyParameters } from './built-in-policies.ts'
import { cheatingMinerOf } from './cheating-miner.ts'
import { checkDeclaration } from './check-declaration.ts'
import { type ChainDeclaration, type MiningPolicy, protocolMembers } from './declaration.ts'
import { expectedHashes, hashesPerBlock, Miner } from './miner.ts'
import { MinedChain, minedChains } from './pace/mined-chains.ts'
import { chainPresentation } from './presentation.ts'
import { readsReceivedTimes, withReceivedTimes } from './received-times.ts'
import { Rules } from './rules.ts'
import type { RulesNode } from './rules-node.ts'
import { Signer } from './signer.ts'
import { PurityChecker } from './state/purity-checker.ts'
import { stateAccessOf } from './state/state-access.ts'
import { CheckedInvariant, StateInvariantChecker } from './state/state-invariants.ts'
import { withState } from './state/state-node.ts'

/**
 * Turns the rules of a blockchain into a protocol, and registers it as `defineProtocol` does.
 * @throws RangeError with a one-line message if a member is unknown or wrong
 */
export function defineChain<Name extends string = never, Value = number>(
  declared: ChainDeclaration<Name, Value>,
): DefinedProtocol {
  const chain = declared as ChainDeclaration
  checkDeclaration(chain)
  const parameters = parametersOf(chain)
  const { name, defaultNodes = 4 } = chain
  const depthAt = (values: ParameterValues) => finalDepthOf(new Rules(chain, defaultNodes, values))
  const members = protocolMembers.flatMap((member) =>
    chain[member] ? [[member, chain[member]]] : [],
  )
  // A rule that reads the head is meant to finalise. If it never does, the checks are inconclusive.
  const isFinal = depthAt(parameterValues(parameters)) !== undefined || Boolean(chain.final?.length)
  const ofKind = chain.signAtMs ? signed(chain, parameters) : mined(chain, parameters, depthAt)
  if (chain.final?.length) Object.assign(ofKind.node, { hasFinalRule: true })
  return defineProtocol({
    ...chainDeclaration,
    name,
    summary: `A ${chain.signAtMs ? 'signed' : 'mined'} chain with its own rules.`,
    defaultNodes,
    minNodes: 1,
    // Rules read timestamps, so only their author knows what a clock may do.
    clocks: { largestJumpMicros: 0, largestDriftPpm: 0 },
    blockIntervalMicros: intervalMicrosOf,
    rewardsOf,
    presentation: chainPresentation,
    ...ofKind,
    ...(chain.apply && checksOfState(chain)),
    ...(!isFinal && { finality: 'none' }),
    ...Object.fromEntries(members),
  })
}

function checksOfState({
  name,
  invariants: declared = [],
}: ChainDeclaration): Pick<Members, 'invariants' | 'checkers'> {
  const invariants = declared.map((one) => new CheckedInvariant(name, one))
  return {
    invariants,
    checkers: () => [
      ...invariants.map((one) => new StateInvariantChecker(one)),
      new PurityChecker(),
    ],
  }
}

/** The last entry is for payments to anybody who is no node, such as a treasury. */
function rewardsOf({ head, rules }: RulesNode): number[] {
  const rewards = new Array<number>(rules.nodes + 1).fill(0)
  for (const block of head.latest(head.height))
    for (const [node, amount] of rules.reward(block)) {
      const index = node >= 0 && node < rules.nodes ? node : rules.nodes
      rewards[index] = (rewards[index] as number) + amount
    }
  return rewards
}

const intervalMicrosOf = ({ intervalMs }: ParameterValues) =>
  Math.round((intervalMs as number) * microsPerMillisecond)

type Members = Omit<ProtocolDeclaration, 'name' | 'shape'>

function signed(chain: ChainDeclaration, parameters: ParameterDeclarations): Members {
  return {
    family: 'byzantine',
    node: nodeClassOf(Signer, chain, parameters) as unknown as AnyNodeClass,
    finality: 'delayed',
    resilience: { bound: 'n > 2f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 2) },
  }
}

function mined(
  chain: ChainDeclaration,
  parameters: ParameterDeclarations,
  depthAt: (values: ParameterValues) => number | undefined,
): Members {
  const node = nodeClassOf(Miner, chain, parameters)
  minedChains.set(node as unknown as AnyNodeClass, new MinedChain(chain))
  const attack = (
    name: string,
    what: string,
    policyOf: (rules: Rules) => MiningPolicy,
  ): Attack => ({
    name,
    what,
    node: cheatingMinerOf(node, policyOf) as unknown as AnyNodeClass,
    inChaos: false,
  })
  const policies = Object.entries(chain.policies ?? {})
  return {
    family: 'proof-of-work',
    node: node as unknown as AnyNodeClass,
    expectedHashes,
    initialHashesPerSecond: (values) => (hashesPerBlock * 1e6) / intervalMicrosOf(values),
    longestOutageMicros: (values) =>
      Math.ceil(longestOutageSpacings(depthAt(values) ?? 6) * intervalMicrosOf(values)),
    attacks: [
      attack('cheating', 'mines selfishly, or cheats as the parameters attack* say', (rules) =>
        builtInPolicy(rules, rules.parameters as PolicyChoices),
      ),
      ...policies.map(([name, policy]) =>
        attack(name, 'a policy of the chain’s author', () => policy),
      ),
    ],
  }
}

function nodeClassOf<Class extends typeof RulesNode>(
  plain: Class,
  chain: ChainDeclaration,
  parameters: ParameterDeclarations,
): Class {
  const stateful = chain.apply ? withState(plain) : plain
  const base = readsReceivedTimes(chain, parameters) ? withReceivedTimes(stateful) : stateful
  const unused = chain.signAtMs ? 'update target' : 'sign'
  const timers = base.schema.timers.filter((timer) => timer !== unused)
  const node = class extends (base as typeof RulesNode) {}
  const statics = { chain, schema: { ...base.schema, timers, parameters } }
  const rules = new Rules(chain, chain.defaultNodes ?? 4, parameterValues(parameters))
  const ofState = chain.apply && { chainState: stateAccessOf(chain, rules) }
  return Object.assign(node, statics, ofState) as unknown as Class
}

function parametersOf(chain: ChainDeclaration): ParameterDeclarations {
  const { name, intervalMs = 10_000, signAtMs, parameters = {} } = chain
  const what = 'target time between blocks'
  const gamma = 'cheating: γ, the share of the honest miners that hear its block first in a tie'
  const builtIn = {
    intervalMs: { what, unit: 'ms', initial: intervalMs, minimum: 10, maximum: 86_400_000 },
    ...chainParameters,
    ...(!signAtMs && {
      ...policyParameters,
      attackGamma: { what: gamma, unit: 'probability', initial: 0, minimum: 0, maximum: 1 },
    }),
  }
  const taken = Object.keys(parameters).find((one) => one in builtIn && !(one in chainParameters))
  if (taken) throw new RangeError(`${name}: every chain has the parameter ${taken}: rename yours`)
  return { ...parameters, ...builtIn, ...parameters }
}

/** The length of the chain on which the rule `final` is tried. */
const probeBlocks = 2_500

/** The confirmations of the last final block, on a chain without forks; undefined if none is final. */
function finalDepthOf(rules: Rules): number | undefined {
  let head = LinkedBlock.genesis(undefined)
  for (let height = 1; height <= probeBlocks; height += 1) {
    head = new LinkedBlock(head, height % rules.nodes, height * rules.intervalMs, 1, 0.5)
    const view = rules.viewAt(head.timeMs, {
      children: (block) =>
        block === head ? noBlocks : [head.ancestor(head.height - block.height - 1)],
      receivedAtMs: (block) => block.timeMs,
    })
    const final = rules.final(head, view)
    if (final && final.height > 0) return height - final.height + 1
  }
  return undefined
}
