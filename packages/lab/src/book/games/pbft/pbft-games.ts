import type { NodeId } from '@quorate/protocol-api'
import { pbftMutants } from '@quorate/protocols/pbft/checks/pbft.mutants'
import { Pbft } from '@quorate/protocols/pbft/pbft'
import { type Game, verdict } from '../../kit/game.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { playAndNarrate, viewText } from './pbft-narration.ts'
import { pbftRules } from './pbft-rules.ts'
import { lastView, PbftViews } from './pbft-views.ts'

export interface PbftState {
  readonly views: PbftViews
  /** The moves that this figure offers. */
  readonly offered: RegExp
  readonly hint: string
  /** The move that the picture suggests at the start. */
  readonly firstMove: string
  narration: string
}

interface PbftGameConfig
  extends Pick<
    Game<PbftState>,
    'title' | 'goal' | 'solution' | 'rules' | 'options' | 'verdicts' | 'next'
  > {
  readonly reader?: NodeId
  readonly offered?: RegExp
  readonly hint: string
  readonly firstMove: string
  /** The moves that were made before the reader's first, and what the figure says about them. */
  opening(switched: ReadonlySet<string>): { readonly moves?: string; readonly narration: string }
  isReached(views: PbftViews): boolean
}

export function offeredMoves({ views, offered }: PbftState): string[] {
  return views.moves().filter((move) => offered.test(move))
}

const timeOutFirst = { hint: 'Press “Time out” to start a view change.', firstMove: 'timeout' }

function pbftGame(config: PbftGameConfig): Game<PbftState> {
  const { reader, offered = /./, hint, firstMove } = config
  return {
    ...config,
    start(switched) {
      const views = new PbftViews(withPlantedBugs<Pbft>(Pbft, pbftMutants, switched), reader)
      const { moves, narration } = config.opening(switched)
      for (const move of moves?.split(' ') ?? []) views.play(move)
      // The picture must not suggest another first move than the rule's hints do.
      const rule = config.rules?.find(({ name }) => switched.has(name))
      const suggestion = rule?.moves.startsWith('timeout') ? timeOutFirst : { hint, firstMove }
      return { views, offered, ...suggestion, narration }
    },
    moves: offeredMoves,
    play(state, move) {
      state.narration = playAndNarrate(state.views, move)
    },
    next: config.next ?? nextStep,
    narration: ({ views, narration }, viewer) =>
      viewer === undefined ? narration : viewText(views, viewer),
    limit: ({ views }) => views.view === lastView && 'This is the last view of the figure.',
    isWon: ({ views }) => config.isReached(views),
    behaviour: ({ views }) => [
      views.isChanging,
      views.correct.map((id) => [views.proposalAt(id), views.isPrepared(id), views.executedBy(id)]),
    ],
    viewers: { noun: 'node', nodes: [0, 1, 2, 3].filter((id) => id !== reader) },
  }
}

/** What would happen next with no further fault. */
function nextStep(state: PbftState): string | undefined {
  const { required, view } = state.views
  const moves = offeredMoves(state)
  const value = required ?? (view === 0 ? 'A' : 'B')
  const delivery = [value, 'propose', 'prepare', 'commit'].flatMap((verb) =>
    moves.filter((move) => move.startsWith(verb)),
  )
  return moves.findLast((move) => move.startsWith('request')) ?? delivery[0]
}

const disagree = ({ cluster }: PbftViews) => cluster.violation('state-machine safety') !== undefined

const agreement = ({ views }: PbftState) =>
  verdict('Correct nodes agree', disagree(views) && 'Correct nodes disagree')

export const write = pbftGame({
  title: 'Get a node to execute {A}',
  goal: 'You deliver the messages. How many nodes have to be prepared first?',
  hint: 'Press a message, and later a box of votes.',
  firstMove: 'propose1',
  opening: () => ({
    moves: 'A0',
    narration:
      'The primary has given {A} the first position. Its signed pre-prepare messages are on their way to the backups.',
  }),
  offered: /^(?!timeout)/,
  solution: { moves: 'propose1 propose2 prepare1 prepare2 commit1 prepare0 commit1' },
  isReached: (views) => views.correct.some((id) => views.executedBy(id)),
})

const preparedAt0 = 'A0 propose2 propose3 prepare0'

export const viewChange = pbftGame({
  title: 'Make the new primary forget {A}',
  ...timeOutFirst,
  opening: (switched) =>
    switched.has('earlier')
      ? {
          moves: preparedAt0,
          narration:
            'Only node 0 is prepared for {A}, and nobody has executed it. Node 1, the next primary, has never heard of it.',
        }
      : {
          moves: `${preparedAt0} prepare2 prepare3 commit0`,
          narration:
            'Node 0 has executed {A}, because three nodes are prepared. Node 1, the next primary, has never heard of it.',
        },
  next: (state) => (state.views.view === 0 ? 'timeout' : nextStep(state)),
  options: [{ name: 'earlier', label: 'Only one node is prepared' }],
  verdicts: (state) => [agreement(state)],
  solution: {
    moves: 'timeout request3 request2 propose0 propose2 prepare0 prepare1 prepare2 commit1',
  },
  isReached: (views) => views.view > 0 && views.executedBy(1) !== undefined,
})

export const breakIt = pbftGame({
  title: 'Break it: make two correct nodes disagree',
  reader: 1,
  hint: 'Press A or B to send the primary a command.',
  firstMove: 'A0',
  opening: () => ({
    narration:
      'You are node 1, and will be the primary of view 1. You also control the network and the timers, and choose what the clients send.',
  }),
  verdicts: (state) => [
    agreement(state),
    verdict(
      'One prepared value per view',
      state.views.cluster.violation('prepared certificates agree') &&
        'Two prepared values in one view',
    ),
  ],
  isReached: disagree,
  rules: pbftRules,
})
