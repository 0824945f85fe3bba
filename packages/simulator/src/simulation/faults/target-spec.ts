import { didYouMean } from '@quorate/primitives/nearest-name'
import type { NodeId } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import type { MemberGroup, Side, Target } from './fault.ts'
import type { NodeRegions } from './region-targets.ts'
import { nodesNamed, roleNamed } from './target-names.ts'

/** The names that the targets of one fault may refer to. */
export interface TargetNames {
  readonly nodes: number
  readonly roles: readonly string[]
  /** With these, `store-2` and `random-store` are targets. */
  readonly nodeRoles?: NodeRoles
  /** The role that `leader` also stands for, such as PBFT's `primary`. */
  readonly leaderRole?: string | undefined
  /** The protocol has configurations, so voters and learners are targets. */
  readonly hasMembership: boolean
  /** The fault waits for a trigger, so `it` is a target. */
  readonly hasTrigger: boolean
  /** Gives the regions, if they are targets. It is called only for a name that is no other target. */
  readonly regions?: (() => NodeRegions) | undefined
}

const memberGroups: readonly MemberGroup[] = ['old-voters', 'new-voters', 'learners']
const drawnTargets = ['majority', 'minority', 'all', 'random', 'some', 'non-leader'] as const

/** The possible targets, for error messages. */
const targetForms = 'node numbers such as 0,2, quorum, minority, all, random or a role'

/** @throws RangeError with a one-line message that says how to fix the input */
export function parseTarget(text: string, names: TargetNames): Target {
  return parseTargetWithRegions(text, names).target
}

/** Like `parseTarget`, but also gives the regions whose nodes the target has, if the text names regions. */
export function parseTargetWithRegions(
  text: string,
  names: TargetNames,
): { readonly target: Target; readonly regions?: readonly string[] } {
  const target = targetOtherThanRegion(text, names)
  if (target) return { target }
  const placed = names.regions?.()
  const named = placed?.named(text)
  if (!named) throw unknownTarget(text, names, placed)
  return { target: { kind: 'nodes', nodes: named.nodes }, regions: named.regions }
}

function targetOtherThanRegion(text: string, names: TargetNames): Target | undefined {
  const { nodes, roles, hasMembership, hasTrigger } = names
  if (/^[\d,]+$/.test(text)) return { kind: 'nodes', nodes: parseNodes(text, nodes) }
  // A majority is a quorum in every protocol that counts votes.
  if (text === 'quorum') return { kind: 'majority' }
  if (roles.includes(text)) return { kind: 'role', role: text }
  if (text === 'leader' && names.leaderRole) return { kind: 'role', role: names.leaderRole }
  const drawn = drawnTargets.find((kind) => kind === text)
  if (drawn) return { kind: drawn }
  if (text === 'it' && hasTrigger) return { kind: 'it' }
  if (text === 'it')
    throw new RangeError(`'it' is the node that fired a trigger: name one, such as @restarted`)
  const group = hasMembership ? memberGroups.find((name) => name === text) : undefined
  return group ? { kind: 'members', group } : targetOfDeclaredRole(text, names)
}

/** `store`, `random-store`, `store-2`, or a list such as `writer,store-2,4`. */
function targetOfDeclaredRole(text: string, { nodes, nodeRoles }: TargetNames): Target | undefined {
  if (!nodeRoles) return undefined
  const role = roleNamed(text, nodeRoles)
  if (role) return { kind: 'role', role }
  const drawnFrom = text.startsWith('random-') && roleNamed(text.slice('random-'.length), nodeRoles)
  if (drawnFrom) return { kind: 'random', role: drawnFrom }
  const ids = text
    .split(',')
    .map((part) => (/^\d+$/.test(part) ? part : nodesNamed(part, nodeRoles)?.join()))
  return ids.includes(undefined)
    ? undefined
    : { kind: 'nodes', nodes: parseNodes(ids.join(), nodes) }
}

function unknownTarget(
  text: string,
  { roles: aimed, nodeRoles, hasMembership }: TargetNames,
  placed: NodeRegions | undefined,
): RangeError {
  const roles = [...new Set([...aimed, ...(nodeRoles ?? [])])]
  const ofNodes = nodeRoles?.map((role, node) => `${role}-${node}`) ?? []
  const known = [
    ...roles,
    ...ofNodes,
    ...(hasMembership ? memberGroups : []),
    'quorum',
    ...drawnTargets,
  ]
  const ofRoles = roles.length > 0 ? ` (the roles are ${roles.join(', ')})` : ''
  const ofRegions = placed ? `, or a region (the nodes are in ${placed.listText})` : ''
  const hint = didYouMean(text, known) || (placed?.hintFor(text) ?? '')
  return new RangeError(
    `'${text}' is not a target: name ${targetForms}${ofRoles}${ofRegions}${hint}`,
  )
}

/** One side of a partition or a cut: targets with commas between them, such as `leader,random`. */
export function parseSide(text: string, names: TargetNames): Side {
  const parts = text.split(',')
  const isOtherTarget = (part: string) => part === 'rest' || targetOtherThanRegion(part, names)
  // A region's name may contain a comma.
  const named = parts.some(isOtherTarget) ? undefined : names.regions?.().named(text)
  if (named) return [{ kind: 'nodes', nodes: named.nodes }]
  return parts.map((part) => (part === 'rest' ? { kind: part } : parseTarget(part, names)))
}

export function parseNodes(text: string, nodes: number): NodeId[] {
  const numbers = text.split(',').map((part) => {
    const node = Number(part)
    if (!/^\d+$/.test(part))
      throw new RangeError(`'${part}' is not a node: the nodes are 0 to ${nodes - 1}`)
    if (node >= nodes)
      throw new RangeError(`there is no node ${node}: the nodes are 0 to ${nodes - 1}`)
    return node
  })
  const twice = numbers.find((node, index) => numbers.indexOf(node) !== index)
  if (twice !== undefined) throw new RangeError(`node ${twice} is named twice`)
  return numbers
}

export function formatTarget(target: Target): string {
  switch (target.kind) {
    case 'nodes':
      return target.nodes.join(',')
    case 'role':
      return target.role
    case 'members':
      return target.group
    case 'random':
      return target.role ? `random-${target.role}` : target.kind
    default:
      return target.kind
  }
}

export function formatSide(side: Side): string {
  return side.map(formatTarget).join(',')
}
