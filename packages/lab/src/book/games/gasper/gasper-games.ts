import { type Game, type Verdict, verdict } from '../../kit/game.ts'
import type { Value } from '../../kit/values.ts'
import { framedValidator, narration, viewText } from './gasper-narration.ts'
import { gasperRules } from './gasper-rules.ts'
import { branches, builderOf, lastEpoch, Validators, you } from './validators.ts'

/** The shares that the reader can hold, in per cent. */
export const stakeChoices = [40, 32, 20] as const

export interface GasperState {
  /** The moves that this figure offers. */
  readonly offered: RegExp
  readonly bugs: ReadonlySet<string>
  validators: Validators
  /** A run for each stake that the reader has tried, and how much of the history it has seen. */
  readonly runs: Map<number, { readonly validators: Validators; readonly moves: number }>
  /** The moves so far, except changes of stake. */
  readonly history: string[]
  lastMove: string | undefined
}

interface GasperGameConfig
  extends Omit<Game<GasperState>, 'start' | 'moves' | 'play' | 'narration'> {
  readonly offered: RegExp
  readonly introduction: string
}

/** A vote is `A13`: on branch A, from epoch 1 to epoch 3. The others are `forgeA`, `lateA`, `restartA`, `stake32` and `slash`. */
export function gasperMoves({ validators, offered }: GasperState): string[] {
  const stakes = stakeChoices.filter((stake) => stake !== validators.stakes[you])
  return [...stakes.map((stake) => `stake${stake}`), ...protocolMoves(validators)].filter((move) =>
    offered.test(move),
  )
}

function protocolMoves(validators: Validators): string[] {
  if (validators.isSlashed(you)) return []
  const moves = validators.offenceOf(you) ? ['slash'] : []
  for (const branch of branches) {
    const epoch = validators.epochOf(branch)
    if (epoch > lastEpoch) continue
    for (let target = epoch; target <= lastEpoch; target += 1)
      for (let source = 0; source < target; source += 1) moves.push(`${branch}${source}${target}`)
    moves.push(`forge${branch}`, `restart${branch}`)
    if (!validators.hasLateBlock(branch, epoch)) moves.push(`late${branch}`)
  }
  return moves
}

function perform(validators: Validators, move: string): void {
  const [, verb, name, source, target] = /^([a-z]*)([AB]?)(\d?)(\d?)$/.exec(move) ?? []
  const branch = name as Value
  if (verb === 'slash') validators.submitProof()
  else if (verb === 'late') validators.sendLateBlock(branch)
  else if (verb === 'restart') validators.restart(branch)
  else if (verb === 'forge') {
    const victim = builderOf[branch === 'A' ? 'B' : 'A']
    validators.vote(branch, validators.latestJustified(branch), validators.epochOf(branch), victim)
  } else validators.vote(branch, Number(source), Number(target))
}

/** Every stake gets the same moves, so that the reader sees what the stake alone changes. */
function runWith({ runs, bugs, history }: GasperState, stake: number): Validators {
  const { validators, moves } = runs.get(stake) ?? {
    validators: new Validators(stake, bugs),
    moves: 0,
  }
  for (const move of history.slice(moves))
    if (protocolMoves(validators).includes(move)) perform(validators, move)
  runs.set(stake, { validators, moves: history.length })
  return validators
}

function gasperGame(config: GasperGameConfig): Game<GasperState> {
  const { offered, introduction } = config
  return {
    ...config,
    start(bugs) {
      const validators = new Validators(stakeChoices[0], bugs)
      const runs = new Map([[stakeChoices[0], { validators, moves: 0 }]])
      return { offered, bugs, validators, runs, history: [], lastMove: undefined }
    },
    moves: gasperMoves,
    play(state, move) {
      const [, stake] = move.split('stake')
      if (stake === undefined) state.history.push(move)
      state.validators = runWith(state, Number(stake ?? state.validators.stakes[you]))
      state.lastMove = move
    },
    narration({ validators, lastMove }, viewer) {
      if (viewer !== undefined) return viewText(validators, viewer)
      return lastMove === undefined ? introduction : narration(validators, lastMove)
    },
    limit: ({ validators }) =>
      branches.some((branch) => validators.epochOf(branch) > lastEpoch) &&
      `The figure has no epoch after ${lastEpoch}.`,
  }
}

const agreement = ({ haveConflict }: Validators) =>
  verdict('Finalised checkpoints agree', haveConflict && 'Both branches are finalised')

function accountability(validators: Validators): Verdict {
  if (validators.isSlashed(you)) return verdict('You are slashed', false)
  if (validators.offenceOf(you)) return verdict('You can be slashed', false)
  return validators.haveConflict
    ? { kind: 'violated', text: 'You cannot be slashed' }
    : { kind: 'open', text: 'No proof against you' }
}

const viewers = { noun: 'validator', nodes: [builderOf.A, builderOf.B] }

export const finalise = gasperGame({
  title: 'Finalise a checkpoint',
  goal: 'Each arc is a vote, as thick as the stake behind it. It needs two thirds of all stake.',
  introduction:
    'Validator 1 has voted from the start to {A:A1}, but it has only 30% of the stake. Validator 2 is offline, so your vote decides.',
  offered: /^A/,
  solution: { moves: 'A01 A13 A34' },
  isWon: ({ validators }) => validators.latestFinalised('A') > 0,
})

export const finaliseBoth = gasperGame({
  title: 'Finalise both branches, and try to get away with it',
  goal: 'A partition separates the two correct validators. You can vote on both sides.',
  introduction:
    'Validator 1 builds branch {A}, and validator 2 builds branch {B}. Each needs your votes to reach two thirds.',
  offered: /^(A|B|stake|slash)/,
  verdicts: ({ validators }) => [agreement(validators), accountability(validators)],
  solution: { moves: 'A01 A12 B03 B34 slash' },
  isWon: ({ validators }) => validators.haveConflict,
  viewers,
})

export const breakIt = gasperGame({
  title: 'Break it: cheat, and keep your deposit',
  goal: 'Finalise both branches without being slashable, or make a correct validator slashable.',
  introduction:
    'You can vote on both branches, forge a vote, send a block late, and restart a validator.',
  offered: /^(?!slash)/,
  verdicts({ validators }) {
    const framed = framedValidator(validators)
    return [
      agreement(validators),
      accountability(validators),
      verdict('The others are safe', framed !== undefined && `Validator ${framed} is slashable`),
    ]
  },
  isWon: ({ validators }) =>
    (validators.haveConflict && !validators.offenceOf(you)) ||
    framedValidator(validators) !== undefined,
  viewers,
  behaviour: ({ validators }) => [
    validators.votes.length,
    branches.map((branch) => [
      validators.latestJustified(branch),
      validators.latestFinalised(branch),
    ]),
  ],
  rules: gasperRules,
})
