import { Button } from '../controls.tsx'
import type { Game } from '../kit/game.ts'
import { gameFigure, type PictureProps } from '../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, Line, NodeCircle } from '../kit/shapes.tsx'
import type { Value } from '../kit/values.ts'
import { payees } from './payees.ts'

export interface State {
  choice: 'wait' | 'replace' | undefined
}

const narrations = {
  undefined:
    'London is the leader, and has gone silent. {B:Ben’s payment} has reached you. Has London crashed, or is it only slow?',
  wait: 'If London is slow, waiting was right. But if it has crashed, **the bank never works again**. Try taking over.',
  replace:
    'If London crashed before it paid anybody, taking over was right. But if it is only slow, **there are two leaders**, and the $100 is spent twice again.',
}

const game: Game<State> = {
  title: 'You are Tokyo. Wait, or take over?',
  start: () => ({ choice: undefined }),
  moves: ({ choice }) => ['wait', 'replace'].filter((move) => move !== choice),
  play(state, move) {
    state.choice = move as State['choice']
  },
  narration: ({ choice }) => narrations[`${choice}`],
  isWon: ({ choice }) => choice !== undefined,
  solution: { moves: 'wait replace' },
}

function Picture({ state: { choice }, isNarrow }: PictureProps<State>) {
  const width = isNarrow ? 358 : 340
  const height = isNarrow ? 162 : 172
  return (
    <Canvas
      isNarrow={isNarrow}
      height={isNarrow ? 2 * height + 10 : height}
      label="Two cases that look the same from Tokyo"
    >
      {[true, false].map((hasCrashed, index) => (
        <g
          key={hasCrashed}
          transform={
            isNarrow ? `translate(0 ${index * (height + 10)})` : `translate(${index * 364})`
          }
        >
          <Case {...{ choice, hasCrashed, width, height }} />
        </g>
      ))}
    </Canvas>
  )
}

function Case(
  props: State & { readonly hasCrashed: boolean; readonly width: number; readonly height: number },
) {
  const { choice, hasCrashed, width, height } = props
  const [london, tokyo] = [
    { x: 70, y: 70 },
    { x: width - 70, y: 70 },
  ]
  const tokyoPaid = choice === 'replace' ? 'B' : choice === 'wait' && !hasCrashed ? 'A' : undefined
  const isWrong = (choice === 'wait') === hasCrashed
  const paid = (x: number, value: Value | undefined) =>
    value && (
      <Box
        x={x}
        y={height - 26}
        width={92}
        height={28}
        tone={value}
        fill="solid"
        text={`paid ${payees[value]}`}
      />
    )
  return (
    <>
      <Area x={0} y={0} width={width} height={height} />
      {!choice && <Area kind="hidden" x={0} y={0} width={width - 140} height={height} />}
      <Label
        x={12}
        y={16}
        anchor="start"
        kind="strong"
        text={hasCrashed ? 'Either it has crashed' : 'Or it is only slow'}
      />
      <Line
        from={{ ...london, x: london.x + 24 }}
        to={{ ...tokyo, x: tokyo.x - 24 }}
        tone={hasCrashed ? 'muted' : 'A'}
        isDotted={hasCrashed || tokyoPaid !== 'A'}
        hasArrow={!hasCrashed && choice !== undefined}
      />
      <NodeCircle {...london} isDown={hasCrashed} isLeader />
      <NodeCircle {...tokyo} isLeader={choice === 'replace'} />
      <Label x={london.x} y={104} text="London" />
      <Label x={tokyo.x} y={104} text="Tokyo (you)" />
      {paid(london.x, hasCrashed ? undefined : 'A')}
      {paid(tokyo.x, tokyoPaid)}
      {!choice && <Label x={tokyo.x} y={height - 26} kind="hint" text="You hear nothing." />}
      {choice && (
        <Label
          x={width / 2}
          y={height - 26}
          kind="strong"
          tone={isWrong ? 'violation' : 'ink'}
          text={!isWrong ? 'fine' : hasCrashed ? 'stuck for ever' : '$200 paid'}
        />
      )}
    </>
  )
}

function Actions({ state: { choice }, play }: PictureProps<State>) {
  return (
    <>
      <Button kind="primary" onClick={choice !== 'wait' && (() => play('wait'))}>
        Wait for London
      </Button>
      <Button kind="primary" onClick={choice !== 'replace' && (() => play('replace'))}>
        Take over
      </Button>
    </>
  )
}

export const sceneLeader = gameFigure(game, { Picture, Actions })
