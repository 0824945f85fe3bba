import { type Game, verdict } from '../../kit/game.ts'
import { Race, type RaceConfig } from './race.ts'

export const percents = [10, 20, 30, 60]
export const waits = [1, 2, 3, 4, 5, 6]

/** Back and a link replay every race, so more would freeze the page. */
const maxRaces = 200

export interface RaceState {
  race: Race
  /** How many races have been started, with any setting. */
  races: number
  /** The attempts with this setting that are over, and how many of them succeeded. */
  tally: { attempts: number; wins: number }
  narration: string
  isWon: boolean
}

const introduction =
  'Sam has paid {A:Ann} in public. He also has one secret block, in which the same money pays {B:Ben}.'

function restart(state: RaceState, change: Partial<RaceConfig>): void {
  const { config } = state.race
  state.race = new Race({ ...config, ...change, seed: config.seed + 1 })
  state.races += 1
  state.narration = introduction
  if (Object.keys(change).length > 0) state.tally = { attempts: 0, wins: 0 }
}

export const isOver = ({ race, races }: RaceState) => race.isPublished && races >= maxRaces

const isDecided = (race: Race) => (race.hasGoods && race.isAhead) || race.isHopeless

/** With most of the power Sam would catch up in the end, but the branches must fit the picture. */
const isCutShort = (race: Race) => race.isTooLong && !race.isAhead && race.config.share > 0.5
const cutShortText =
  'The picture has no room for more blocks, but with most of the power **he would catch up in the end**.'

function standing(race: Race): string {
  const lead = race.secret.length - race.publicBlocks
  const gap =
    lead === 0
      ? 'The branches are level.'
      : `Sam is ${Math.abs(lead)} ${lead > 0 ? 'ahead' : 'behind'}.`
  if (!race.hasGoods) return `${gap} Ann is still waiting.`
  if (race.isAhead) return `${gap} **He has the goods, and can publish his branch.**`
  if (isCutShort(race)) return `${gap} ${cutShortText}`
  return `${gap} Ann has handed over the goods${race.isHopeless ? ', but **he will hardly catch up**' : ''}.`
}

function publish(state: RaceState): string {
  const { race, tally } = state
  race.publish()
  tally.attempts += 1
  if (race.isDoubleSpent) {
    tally.wins += 1
    state.isWon = true
    return 'Sam’s branch is longer, so everybody switches to it. **Ann has lost both the goods and the money**, which now belongs to {B:Ben}. Would he win the next race too?'
  }
  if (race.isAdopted)
    return 'Everybody switches to Sam’s branch, but **too early**. Ann sees her payment vanish, and keeps the goods.'
  const early = race.config.share > 0.5 ? ' He gave up too early.' : ''
  if (isCutShort(race)) return `Sam’s branch is not yet the longer one. ${cutShortText}`
  return race.isAhead
    ? 'Sam’s branch has a block {fault:without proof of work}, so everybody rejects it. **Ann’s payment stands.**'
    : `Sam’s branch has length ${race.secret.length}, and the public one ${race.publicBlocks}, so nobody switches to it. **Ann’s payment stands.**${early}`
}

function play(state: RaceState, move: string): void {
  const amount = Number(move.replace(/\D/g, ''))
  if (move.startsWith('power')) return restart(state, { share: amount / 100 })
  if (move.startsWith('wait')) return restart(state, { confirmations: amount })
  if (move === 'race' && state.race.isPublished) restart(state, {})
  const { race } = state
  if (move === 'draw')
    state.narration = `${race.draw() ? 'Sam finds' : 'The others find'} a block. ${standing(race)}`
  else if (move === 'forge') {
    race.addSecretBlock(false)
    state.narration = `Sam adds a block {fault:without doing the work}. ${standing(race)}`
  } else {
    while (move === 'race' && !isDecided(race)) race.draw()
    state.narration = publish(state)
  }
}

/**
 * A game of double spends. `draw` mines one block, `forge` adds one without work, `publish` shows Sam's
 * branch, and `race` plays a whole attempt. `power30` and `wait2` change the setting.
 */
export function raceGame(
  setting: Pick<
    Game<RaceState>,
    'title' | 'goal' | 'solution' | 'rules' | 'rulesNote' | 'options'
  > & {
    readonly offered: readonly string[]
    first(switched: ReadonlySet<string>): RaceConfig
  },
): Game<RaceState> {
  const moves = (state: RaceState) => {
    const { race, races } = state
    if (isOver(state)) return []
    const duringRace = race.isPublished
      ? []
      : race.isTooLong
        ? ['publish']
        : ['draw', 'forge', 'publish']
    return setting.offered.filter((move) =>
      /^(power|wait)/.test(move) ? races < maxRaces : move === 'race' || duringRace.includes(move),
    )
  }
  return {
    ...setting,
    start: (switched) => ({
      race: new Race(setting.first(switched)),
      races: 1,
      tally: { attempts: 0, wins: 0 },
      narration: introduction,
      isWon: false,
    }),
    moves,
    play,
    next(state) {
      if (isOver(state)) return undefined
      return state.race.isPublished ? 'race' : isDecided(state.race) ? 'publish' : 'draw'
    },
    narration: (state) =>
      `${state.narration}${isOver(state) ? ' Start again for more races.' : ''}`,
    verdicts: ({ race }) => [
      verdict(
        'No final payment is undone',
        race.isDoubleSpent && 'A payment that Ann took for final is undone',
      ),
    ],
    isWon: ({ isWon }) => isWon,
    behaviour: ({ tally }) => tally.wins,
  }
}
