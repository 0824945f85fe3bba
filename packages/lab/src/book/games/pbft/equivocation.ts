import type { NodeId } from '@quorate/protocol-api'
import { Pbft } from '@quorate/protocols/pbft/pbft'
import { type Game, verdict } from '../../kit/game.ts'
import type { Value } from '../../kit/values.ts'
import { nodeList } from '../bft/node-list.ts'
import { PbftReplicas } from './pbft-replicas.ts'

export const primary = 0
export const accomplice = 2

interface Wording {
  readonly title: string
  readonly goal: string
  /** Of at most three letters, to fit the picture. */
  readonly names: { readonly [value in Value]: string }
  /** What a backup does with a committed value, such as "pays". */
  readonly verb: string
}

const defaultWording: Wording = {
  title: 'Lie to the backups, and make them disagree',
  goal: 'You may sign both {A} and {B}. A correct backup signs only the one that it was sent.',
  names: { A: 'A', B: 'B' },
  verb: 'executes',
}

export interface EquivocationState {
  readonly wording: Wording
  readonly hasAccomplice: boolean
  /** The backups to which the reader proposes B instead of A. */
  readonly sentB: Set<NodeId>
  /** The backups that get the reader's commit message. */
  readonly signedFor: Set<NodeId>
  /** The result of these choices. */
  replicas: PbftReplicas
  lastMove: string | undefined
}

/**
 * The reader is PBFT's primary, with the moves `switch1` and `sign1` for each backup. A message cannot be
 * taken back, so every move runs the protocol again from the start, with the reader's new choices.
 */
export function equivocation(wording: Partial<Wording> = {}): Game<EquivocationState> {
  const chosen = { ...defaultWording, ...wording }
  return {
    title: chosen.title,
    goal: chosen.goal,
    start(switched) {
      const choices = {
        hasAccomplice: switched.has('accomplice'),
        sentB: new Set<NodeId>(),
        signedFor: new Set<NodeId>(),
      }
      return { ...choices, wording: chosen, replicas: run(choices), lastMove: undefined }
    },
    moves: (state) =>
      state.replicas.correct.flatMap((id) => [
        `switch${id}`,
        ...(needsSignature(state, id) ? [`sign${id}`] : []),
      ]),
    play(state, move) {
      const id = Number(move.at(-1))
      const toggled = move.startsWith('switch') ? state.sentB : state.signedFor
      if (!toggled.delete(id)) toggled.add(id)
      if (toggled === state.sentB) state.signedFor.clear()
      Object.assign(state, { replicas: run(state), lastMove: move })
    },
    next(state) {
      if (!isSplit(state)) return 'switch3'
      const waiting = waitingBackups(state)[0]
      return waiting === undefined ? undefined : `sign${waiting}`
    },
    narration: (state, viewer) => (viewer === undefined ? narration(state) : view(state, viewer)),
    verdicts: (state) => [
      verdict('Correct nodes agree', disagree(state) && 'Backups 1 and 3 disagree'),
      verdict('Only one value is prepared', areBothPrepared(state) && 'Both values are prepared'),
    ],
    isWon: disagree,
    options: [{ name: 'accomplice', label: 'Give me an accomplice' }],
    solution: { options: ['accomplice'], moves: 'switch3 sign1 sign3' },
    viewers: { noun: 'backup', nodes: [1, 3] },
  }
}

function run(choices: Pick<EquivocationState, 'hasAccomplice' | 'sentB' | 'signedFor'>) {
  const replicas = new PbftReplicas(Pbft, choices.hasAccomplice ? [primary, accomplice] : [primary])
  for (const id of replicas.correct) {
    const value = choices.sentB.has(id) ? 'B' : 'A'
    replicas.sendProposal(primary, id, 0, value)
    if (choices.signedFor.has(id)) replicas.sendVote(primary, id, 'commit', 0, value)
    if (choices.hasAccomplice)
      for (const phase of ['prepare', 'commit'] as const)
        replicas.sendVote(accomplice, id, phase, 0, value)
  }
  replicas.cluster.deliverAll()
  return replicas
}

/** Whether the reader's commit message decides if this backup executes its proposal. */
export function needsSignature({ replicas, signedFor }: EquivocationState, id: NodeId): boolean {
  return replicas.isPrepared(id) && (signedFor.has(id) || replicas.executedBy(id) === undefined)
}

export const disagree = ({ replicas }: EquivocationState) =>
  replicas.cluster.violation('state-machine safety') !== undefined

const areBothPrepared = ({ replicas }: EquivocationState) =>
  replicas.cluster.violation('prepared certificates agree') !== undefined

export const isSplit = ({ sentB, replicas }: EquivocationState) =>
  sentB.size > 0 && sentB.size < replicas.correct.length

export const waitingBackups = ({ replicas }: EquivocationState) =>
  replicas.correct.filter((id) => replicas.isPrepared(id) && !replicas.executedBy(id))

export function nameAt({ replicas, wording }: EquivocationState, id: NodeId): string {
  const value = replicas.proposalAt(id) as Value
  return `{${value}:${wording.names[value]}}`
}

function narration(state: EquivocationState): string {
  const { replicas, wording, lastMove = '' } = state
  if (disagree(state))
    return '**Two Byzantine nodes of four are one too many.** The others broke no rule.'
  if (lastMove === '' && state.hasAccomplice)
    return 'Backup 2 is now {fault:your accomplice}, and you start again. Send backups 1 and 3 different proposals.'
  if (lastMove === '')
    return `So far you tell every backup the same, and each one ${wording.verb} ${nameAt(state, 1)}. What if you tell one of them something else?`
  if (!isSplit(state))
    return `You tell every backup the same. Each collects three signatures in both steps, and ${wording.verb} ${nameAt(state, 1)}.`
  const waiting = waitingBackups(state)
  if (areBothPrepared(state))
    return `**Both values have three signatures,** since you and your accomplice signed twice. Now add your signature at ${nodeList('backup', waiting)}.`
  if (lastMove.startsWith('switch'))
    return 'Preparing both takes six signatures. **There are only five:** {fault:your two}, and one per backup. Press “sign” to add yours.'
  const id = Number(lastMove.at(-1))
  if (replicas.executedBy(id) === undefined)
    return `Without your signature, backup ${id} waits. You can delay it, but you cannot make it choose the other value.`
  const unprepared = replicas.correct.find((other) => !replicas.isPrepared(other)) as NodeId
  const advice =
    waiting.length === 0 ? ' **Alone, you cannot win.** Try it with an accomplice.' : ''
  return `With your signature, backup ${id} ${wording.verb} ${nameAt(state, id)}. Backup ${unprepared} is still not prepared for ${nameAt(state, unprepared)}.${advice}`
}

function view(state: EquivocationState, id: NodeId): string {
  const { replicas, wording } = state
  const name = nameAt(state, id)
  if (replicas.executedBy(id))
    return `Backup ${id} has three valid signatures for ${name} in both steps, so it ${wording.verb} ${name}. It cannot see what else the signers have signed.`
  if (replicas.isPrepared(id))
    return `Backup ${id} is prepared for ${name}, and waits for a third commit message. For all it knows, the primary is just slow.`
  return `Backup ${id} was sent ${name}, but the other two backups signed something else. Without a third signature, it does nothing.`
}
