import type { NodeId } from '@quorate/protocol-api'
import {
  commander,
  OralGenerals,
  type Order,
  SignedGenerals,
} from '@quorate/protocols/byzantine-generals/byzantine-generals'
import { oralMutants } from '@quorate/protocols/byzantine-generals/checks/oral-generals.mutants'
import { type Game, verdict } from '../../kit/game.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { nodeList } from '../bft/node-list.ts'
import { type Army, GeneralsRun } from './generals-run.ts'

export interface GeneralsState {
  /** The lieutenants to whom the reader says "retreat". */
  readonly toldToRetreat: Set<NodeId>
  run: GeneralsRun
}

export const tones = { attack: 'A', retreat: 'B' } as const

const coloured = (order: Order, words: string = order) => `{${tones[order]}:${words}}`

interface GeneralsGameConfig extends Pick<Game<GeneralsState>, 'title' | 'goal' | 'options'> {
  readonly generals: number
  readonly isSigned: boolean
  readonly solution: NonNullable<Game<GeneralsState>['solution']>
  readonly isWon?: Game<GeneralsState>['isWon']
}

/**
 * The reader is the traitor, at first as the last lieutenant. `switch1` changes what he says to lieutenant 1,
 * and `be0` makes him the commander instead. Every move runs the protocol again from the start.
 */
function generalsGame(config: GeneralsGameConfig): Game<GeneralsState> {
  const { generals, isSigned } = config
  const last = generals - 1
  return {
    isWon: ({ run }) => disagree(run) || disobey(run),
    ...config,
    start(switched) {
      const nodeClass = isSigned
        ? SignedGenerals
        : withPlantedBugs<OralGenerals>(OralGenerals, oralMutants, switched)
      const army: Army = { nodeClass, generals, isSigned, isLate: switched.has('late') }
      return { toldToRetreat: new Set(), run: new GeneralsRun(army, last, new Set()) }
    },
    moves: ({ run }) => [
      ...run.loyal.map((id) => `switch${id}`),
      `be${run.traitor === commander ? last : commander}`,
    ],
    play(state, move) {
      const { toldToRetreat, run } = state
      const id = Number(move.at(-1))
      const changesRole = move.startsWith('be')
      if (changesRole) toldToRetreat.clear()
      else if (!toldToRetreat.delete(id)) toldToRetreat.add(id)
      state.run = new GeneralsRun(run.army, changesRole ? id : run.traitor, toldToRetreat)
    },
    next({ run, toldToRetreat }) {
      if (run.traitor !== commander) return toldToRetreat.size === 0 ? 'switch1' : 'be0'
      return toldToRetreat.size === 0 ? `switch${last}` : undefined
    },
    narration: (state, viewer) =>
      viewer === undefined ? narration(state) : viewText(state.run, viewer),
    verdicts: ({ run }) => [
      verdict('Loyal lieutenants agree', disagree(run) && 'Loyal lieutenants disagree'),
      ...(run.traitor === commander
        ? []
        : [
            verdict(
              'They obey the loyal commander',
              disobey(run) && 'A loyal commander is disobeyed',
            ),
          ]),
    ],
    viewers: { noun: 'lieutenant', nodes: generals === 3 ? [1] : [1, 2] },
  }
}

const disagree = ({ cluster }: GeneralsRun) => cluster.violation('IC1') !== undefined
const disobey = ({ cluster }: GeneralsRun) => cluster.violation('IC2') !== undefined

function narration({ run, toldToRetreat }: GeneralsState): string {
  const { army, traitor, loyal } = run
  const decision = run.decisionOf(1)
  if (disagree(run)) {
    const reason = army.isLate
      ? 'sees only the order that he was given'
      : 'has a tie, and obeys you'
    return `Each lieutenant ${reason}. **One attacks, and the other retreats.**`
  }
  if (traitor === commander) {
    if (toldToRetreat.size % loyal.length === 0)
      return `You are the commander. You give every lieutenant the same order, and all ${coloured(decision)}. Try giving different orders.`
    if (army.isSigned)
      return `Each lieutenant holds both orders with your signature, which **proves that you are the traitor**. Both ${coloured(decision)}.`
    return army.generals === 3
      ? `Both lieutenants have a tie, and ${coloured(decision)}. Each knows that somebody is lying, but **cannot tell whether it is you or the other**.`
      : `The lieutenants compare notes, so **all three count the same three orders**. They all ${coloured(decision)}, whatever you told each one.`
  }
  if (toldToRetreat.size === 0)
    return `The loyal commander has ordered an ${coloured('attack')}. You are lieutenant ${traitor}, and so far you report that truthfully.`
  if (disobey(run))
    return `Lieutenant 1 has a tie, and ${coloured('retreat', 'retreats')}. **He has disobeyed a loyal commander.** Now be the commander, and make him hear exactly the same.`
  if (army.isLate) return 'Your report comes too late to count. Lieutenant 1 obeys the commander.'
  if (army.isSigned)
    return `You cannot forge the commander’s signature on ${coloured('retreat')}. **Lieutenant 1 ignores your report**, and ${coloured(decision, `${decision}s`)}.`
  return army.generals === 3
    ? `Lieutenant 1 has a tie, so he obeys the commander and ${coloured(decision, `${decision}s`)}. That repairs this case. Now be the commander.`
    : `**Your lie is outvoted**, two to one, at ${nodeList('lieutenant', [...toldToRetreat])}. Both loyal lieutenants ${coloured(decision)}.`
}

function viewText(run: GeneralsRun, id: NodeId): string {
  const counted = run.countedBy(id)
  const decision = coloured(run.decisionOf(id), `${run.decisionOf(id)}s`)
  if (run.army.isLate)
    return `Lieutenant ${id} has one signed order when the time is up, so he ${decision}.`
  if (run.army.isSigned && counted.length > 1)
    return `Lieutenant ${id} holds two orders that the commander has signed, so he knows who the traitor is. He ${decision}.`
  if (run.army.isSigned && run.defectOf(2, id))
    return `Lieutenant ${id} sees that the commander’s signature does not fit the report, so he knows who the traitor is. He ${decision}.`
  if (counted.every((order) => order === counted[0]))
    return `Everybody tells lieutenant ${id} the same, so he ${decision}.`
  return run.army.generals === 3
    ? `The commander says ${coloured(run.said(commander, id))}, and lieutenant 2 says that the order was ${coloured(run.said(2, id))}. **Either of them could be the traitor.** Lieutenant ${id} ${decision}.`
    : `Lieutenant ${id} cannot tell who is lying, and **does not need to**. He follows the majority, and ${decision}.`
}

export const three = generalsGame({
  title: 'Be the traitor, and mislead a lieutenant',
  generals: 3,
  isSigned: false,
  options: [{ name: 'tie-to-own-value', label: 'On a tie, obey the commander' }],
  solution: { moves: 'switch1' },
})

export const four = generalsGame({
  title: 'Mislead a lieutenant, among four generals',
  generals: 4,
  isSigned: false,
  solution: { moves: 'switch1 switch2 be0 switch3 switch2' },
  isWon: ({ toldToRetreat }) => toldToRetreat.size > 0,
})

export const signed = generalsGame({
  title: 'Mislead a lieutenant, with signed orders',
  generals: 3,
  isSigned: true,
  options: [{ name: 'late', label: 'Delay the lieutenants’ messengers' }],
  solution: { options: ['late'], moves: 'be0 switch2' },
})
