import type { NodeId } from '../../model/index.ts'
import { didYouMean } from '../../model/nearest-name.ts'
import type { MemberGroup, Side, Target } from './fault.ts'

/** The names that the targets of one fault may refer to. */
export interface TargetNames {
  readonly nodes: number
  readonly roles: readonly string[]
  /** The role that `leader` also stands for, such as PBFT's `primary`. */
  readonly leaderRole?: string | undefined
  /** The protocol has configurations, so voters and learners are targets. */
  readonly hasMembership: boolean
  /** The fault waits for a trigger, so `it` is a target. */
  readonly hasTrigger: boolean
}

const memberGroups: readonly MemberGroup[] = ['old-voters', 'new-voters', 'learners']
const drawnTargets = ['majority', 'minority', 'all', 'random', 'some', 'non-leader'] as const

/** The possible targets, for error messages. */
const targetForms = 'node numbers such as 0,2, quorum, minority, all, random or a role'

/** @throws RangeError with a one-line message that says how to fix the input */
export function parseTarget(text: string, names: TargetNames): Target {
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
  const groups = hasMembership ? memberGroups : []
  const group = groups.find((name) => name === text)
  if (group) return { kind: 'members', group }
  const known = [...roles, ...groups, 'quorum', ...drawnTargets]
  throw new RangeError(
    `'${text}' is not a target: name ${targetForms}${roles.length > 0 ? ` (the roles are ${roles.join(', ')})` : ''}${didYouMean(text, known)}`,
  )
}

/** One side of a partition or a cut: targets with commas between them, such as `leader,random`. */
export function parseSide(text: string, names: TargetNames): Side {
  return text
    .split(',')
    .map((part) => (part === 'rest' ? { kind: part } : parseTarget(part, names)))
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
    default:
      return target.kind
  }
}

export function formatSide(side: Side): string {
  return side.map(formatTarget).join(',')
}
