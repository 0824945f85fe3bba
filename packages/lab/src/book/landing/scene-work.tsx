import { toHex } from '@quorate/primitives/hex'
import { percentText } from '@quorate/primitives/quantity'
import { sha256 } from '@quorate/primitives/sha256'
import { utf8Bytes } from '@quorate/primitives/utf8'
import { Button } from '../controls.tsx'
import type { Game } from '../kit/game.ts'
import { gameFigure, type PictureProps } from '../kit/game-figure.tsx'
import { Area, Canvas, Label } from '../kit/shapes.tsx'
import './scene-work.css'

const computers = 4
const racedBlocks = 500
const shownTries = 3
/** The leading zeros that a hash needs, in hexadecimal. The races are easier, so that they take no time. */
const zeros = { alone: 3, race: 1 }

export interface State {
  /** The latest tries at the reader's own block, of which the last succeeded. */
  tries: { readonly nonce: number; readonly hash: string }[]
  /** For each race, whether the reader found each of its blocks. */
  readonly races: { readonly identities: number; readonly wins: readonly boolean[] }[]
}

const blockWith = (nonce: number) => `Sam pays Ann, try ${nonce}`
const digestOf = (block: string) => sha256(utf8Bytes(block))
const tryOf = (nonce: number) => ({ nonce, hash: toHex(digestOf(blockWith(nonce))) })

function hasZeros(block: string, count: number): boolean {
  const [first = 0, second = 0] = digestOf(block)
  return (first << 8) + second < 16 ** (4 - count)
}

function mine(): State['tries'] {
  let nonce = 1
  while (!hasZeros(blockWith(nonce), zeros.alone)) nonce += 1
  return Array.from({ length: shownTries }, (_, index) => tryOf(nonce - shownTries + 1 + index))
}

/** Four equal computers take turns to try a hash. The reader's identities take turns on the first. */
function race(identities: number): boolean[] {
  const wins: boolean[] = []
  for (let turn = 0; wins.length < racedBlocks; turn += 1) {
    const [computer, round] = [turn % computers, Math.floor(turn / computers)]
    const miner =
      computer === 0 ? `Sam ${1 + (round % identities)} of ${identities}` : `miner ${computer}`
    if (hasZeros(`block ${wins.length} by ${miner}, ${round}`, zeros.race))
      wins.push(computer === 0)
  }
  return wins
}

const count = (wins: readonly boolean[]) => wins.filter(Boolean).length
const steps = {
  mine: 'Mine a block',
  race: 'Race three other miners',
  split: 'Become 1,000 identities',
}

function stepOf({ tries, races }: State): keyof typeof steps | undefined {
  return tries.length === 0 ? 'mine' : (['race', 'split'] as const)[races.length]
}

function narration({ tries, races: [first, second] }: State): string {
  if (second)
    return `As 1,000 identities you found ${count(second.wins)} blocks: **still about a quarter**. They all share your one computer, and only tries count.`
  if (first)
    return `Each square is a block. With one of four equal computers, you found **${count(first.wins)} of ${racedBlocks}**. Can the trick with the identities get you more?`
  const found = tries.at(-1)
  return found
    ? `**Found, after ${found.nonce.toLocaleString('en')} tries.** Anybody can check it with a single try, so the block proves that you did the work.`
    : 'Find a number that gives this block a hash that starts with 000. The only way is to try one after another.'
}

const game: Game<State> = {
  title: 'Mine a block, and then try to cheat',
  start: () => ({ tries: [], races: [] }),
  moves: (state) => [stepOf(state) ?? []].flat(),
  play(state, move) {
    const identities = move === 'split' ? 1_000 : 1
    if (move === 'mine') state.tries = mine()
    else state.races.push({ identities, wins: race(identities) })
  },
  narration,
  isWon: (state) => stepOf(state) === undefined,
  solution: { moves: Object.keys(steps).join(' ') },
}

function Picture({ state: { tries, races }, isNarrow }: PictureProps<State>) {
  const [width, digits] = isNarrow ? [358, 14] : [704, 44]
  const shown = tries.length > 0 ? tries : [tryOf(1)]
  return (
    <Canvas
      isNarrow={isNarrow}
      height={isNarrow ? 322 : 220}
      label="The hashes of a block, and who found each block of a race"
    >
      <Area x={0} y={0} width={width} height={104} />
      <Label x={12} y={18} anchor="start" kind="strong" text="The block" />
      <Label x={isNarrow ? 222 : 280} y={18} anchor="start" kind="strong" text="Its hash" />
      {shown.map(({ nonce, hash }, row) => {
        const isFound = hasZeros(blockWith(nonce), zeros.alone)
        return (
          <g key={nonce}>
            <Label
              x={12}
              y={42 + 22 * row}
              anchor="start"
              kind={isFound ? 'strong' : 'plain'}
              tone={isFound ? 'A' : undefined}
              text={blockWith(nonce)}
            />
            <text
              class={isFound ? 'work-hash is-found' : 'work-hash'}
              x={isNarrow ? 222 : 280}
              y={42 + 22 * row}
            >
              {hash.slice(0, digits)}…
            </text>
          </g>
        )
      })}
      {['As one identity', 'As 1,000 identities'].map((title, index) => (
        <g
          key={title}
          transform={
            isNarrow ? `translate(0 ${116 + 104 * index})` : `translate(${364 * index} 116)`
          }
        >
          <Race title={title} wins={races[index]?.wins} />
        </g>
      ))}
    </Canvas>
  )
}

function Race({
  title,
  wins,
}: {
  readonly title: string
  readonly wins: readonly boolean[] | undefined
}) {
  const perRow = 50
  return (
    <>
      <Label x={0} y={10} anchor="start" kind="strong" text={title} />
      {wins && (
        <Label
          x={338}
          y={10}
          anchor="end"
          kind="strong"
          tone="fault"
          text={`${percentText(count(wins) / racedBlocks, { maxDecimals: 0 })} are yours`}
        />
      )}
      {Array.from({ length: racedBlocks }, (_, block) => (
        <rect
          key={block}
          class={`work-block ${wins ? (wins[block] ? 'tone-fault' : 'is-other') : ''}`}
          x={6.8 * (block % perRow)}
          y={26 + 7.2 * Math.floor(block / perRow)}
          width={5.6}
          height={6}
        />
      ))}
    </>
  )
}

function Actions({ state, play }: PictureProps<State>) {
  const step = stepOf(state)
  return step ? (
    <Button kind="primary" onClick={() => play(step)}>
      {steps[step]}
    </Button>
  ) : null
}

export const sceneWork = gameFigure(game, { Picture, Actions })
