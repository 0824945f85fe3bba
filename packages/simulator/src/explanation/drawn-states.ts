import type { ExploreOptions } from '@quorate/model-checker/setup/options'
import { searchSetupOf } from '@quorate/model-checker/setup/search-setup'
import { worldOptions } from '@quorate/model-checker/setup/world-options'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { FieldObject } from '@quorate/protocol-api/contract/schema/type'
import { fieldsWords, nodeLines, typesOf } from '@quorate/reports/explanation/node-fields'
import { Experiment, type Plan } from '../experiments/index.ts'

/** The ways in which a node can start, one for each outcome of its random draws. */
interface Starts {
  readonly all: readonly AnyNode[]
  readonly chosen: AnyNode | undefined
}

/** For each correct node of a counterexample: the fields that depend on what it drew as it started. */
export function drawnInWorld(options: ExploreOptions, roles: NodeRoles): string[] {
  const starts = startsOf(() => options)
  return drawnTexts(starts, (node) => starts.get(node)?.chosen, roles)
}

/** The same for a simulation. The model checker tells which fields depend on a draw, since it tries every outcome. */
export function drawnInRun(plan: Plan, roles: NodeRoles): string[] {
  const { protocol, node, nodes, parameters } = plan
  const starts = startsOf(() => worldOptions(protocol, { name: 'start', nodes, parameters }, node))
  if (starts.size === 0) return []
  const started = new Experiment(plan).world.correct()
  return drawnTexts(starts, (id) => started.get(id), roles)
}

/** Only the correct nodes that can start in several ways. The built-in protocols draw nothing but timeouts. */
function startsOf(optionsOf: () => ExploreOptions): Map<NodeId, Starts> {
  try {
    const options = optionsOf()
    if (extendsBuiltIn(options.nodeClass ?? options.protocol?.node ?? null)) return new Map()
    const { nodes, byzantine, startChoices } = searchSetupOf(options, true)
    return new Map(
      nodes.flatMap((node, slot): [NodeId, Starts][] => {
        const all = node.starts().flatMap(({ next }) => node.node(next) ?? [])
        if (all.length < 2 || byzantine.includes(node.self)) return []
        return [[node.self, { all, chosen: node.node(node.start(startChoices?.[slot]).next) }]]
      }),
    )
  } catch {
    // The simulator runs protocols and sizes that the model checker refuses. Their violations are still explained.
    return new Map()
  }
}

function drawnTexts(
  starts: ReadonlyMap<NodeId, Starts>,
  startedAs: (node: NodeId) => AnyNode | undefined,
  roles: NodeRoles,
): string[] {
  const lines = [...starts].flatMap(([id, { all }]) => {
    const node = startedAs(id)
    if (!node) return []
    const [first, ...others] = all as unknown as FieldObject[]
    const drawn = Object.entries(typesOf(node))
      .filter(([name, type]) => others.some((other) => !type.equal(first?.[name], other[name])))
      .map(([name]) => name)
    return drawn.length > 0 ? [[nodeName(roles, id), fieldsWords(node, drawn)] as const] : []
  })
  return nodeLines(lines)
}
