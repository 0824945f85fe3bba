import { percentText } from '@quorate/primitives/quantity'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, Canvas, type Fill, Label, Line } from '../../kit/shapes.tsx'
import { isOver, type RaceState } from './race-game.ts'

export const branchesHeight = 184
const rows = { A: 50, B: 128 }

/** The public branch and Sam's, without a canvas, so that a figure can draw more below them. */
export function Branches({ state: { race, tally }, isNarrow }: PictureProps<RaceState>) {
  const [width, forkWidth] = isNarrow ? [358, 30] : [704, 56]
  const { secret, publicBlocks, config, isPublished, isAdopted } = race
  const left = forkWidth + 14
  const columns = Math.max(config.confirmations, publicBlocks, secret.length, 4)
  const firstWidth = isNarrow ? 58 : 72
  const step = Math.min(64, (width - left - firstWidth) / (columns - 1))
  const centreOf = (index: number) =>
    left + (index === 0 ? firstWidth / 2 : firstWidth + step * (index - 0.5) + 1)
  const geometry = { forkWidth, left, firstWidth, step, centreOf, secret }
  const goodsX = centreOf(race.awaitedBlocks - 1)
  const isGoodsLeft = goodsX < width / 2
  return (
    <>
      {!isPublished && (
        <Area kind="hidden" x={left - 6} y={100} width={width - left + 6} height={80} />
      )}
      <Box
        x={forkWidth / 2}
        y={89}
        width={forkWidth}
        height={36}
        tone="muted"
        fill="solid"
        text="…"
      />
      <Branch
        {...geometry}
        value="A"
        length={publicBlocks}
        fill={isAdopted ? 'dashed' : race.hasGoods ? 'solid' : 'tinted'}
      />
      <Branch
        {...geometry}
        value="B"
        length={secret.length}
        fill={isAdopted ? 'solid' : 'dashed'}
      />
      <Line from={{ x: goodsX, y: 2 }} to={{ x: goodsX, y: 28 }} tone="ink" hasArrow />
      <Label
        x={goodsX + (isGoodsLeft ? 8 : -8)}
        y={10}
        anchor={isGoodsLeft ? 'start' : 'end'}
        kind="small"
        text={`Ann ${race.hasGoods ? 'handed' : 'will hand'} over the goods`}
      />
      <Label
        x={left}
        y={84}
        anchor="start"
        tone="A"
        text={`Everybody else: ${percentText(1 - config.share, { maxDecimals: 0 })} of the power`}
      />
      <Label
        x={left}
        y={163}
        anchor="start"
        tone="B"
        text={`Sam${isPublished ? '' : ', in secret'}: ${percentText(config.share, { maxDecimals: 0 })}`}
      />
      {tally.attempts > 0 && (
        <Label
          x={width - 6}
          y={163}
          anchor="end"
          kind="strong"
          text={`won ${tally.wins} of ${tally.attempts}`}
        />
      )}
    </>
  )
}

interface BranchProps {
  readonly value: 'A' | 'B'
  readonly length: number
  readonly fill: Fill
  readonly secret: readonly boolean[]
  readonly forkWidth: number
  readonly left: number
  readonly firstWidth: number
  readonly step: number
  readonly centreOf: (index: number) => number
}

function Branch({
  value,
  length,
  fill,
  secret,
  forkWidth,
  left,
  firstWidth,
  step,
  centreOf,
}: BranchProps) {
  const y = rows[value]
  return (
    <>
      <Line
        from={{ x: forkWidth, y: 89 }}
        to={{ x: left, y }}
        tone={value}
        isDotted={length === 0}
      />
      {length > 0 && (
        <Line from={{ x: left, y }} to={{ x: centreOf(length - 1), y }} tone={value} />
      )}
      {Array.from({ length: Math.max(1, length) }, (_, index) => (
        <Box
          key={index}
          x={centreOf(index)}
          y={y}
          width={index === 0 ? firstWidth : step - Math.min(12, step / 3)}
          height={36}
          tone={value === 'B' && !secret[index] ? 'fault' : value}
          fill={length === 0 ? 'dashed' : fill}
          text={
            index === 0 ? `to ${value === 'A' ? 'Ann' : 'Ben'}` : step > 26 ? index + 1 : undefined
          }
        />
      ))}
    </>
  )
}

export function RacePicture(props: PictureProps<RaceState>) {
  return (
    <Canvas
      isNarrow={props.isNarrow}
      height={branchesHeight}
      label="The public branch and Sam’s branch"
    >
      <Branches {...props} />
    </Canvas>
  )
}

export function RaceButton({ state, play }: PictureProps<RaceState>) {
  return (
    <Button kind="primary" onClick={!isOver(state) && (() => play('race'))}>
      {state.race.isPublished ? 'Race again' : 'Race to the end'}
    </Button>
  )
}
