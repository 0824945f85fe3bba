import {
  type DetectorMessage,
  FailureDetector,
} from '@quorate/protocols/failure-detector/failure-detector'
import { Button } from '../../controls.tsx'
import { Cluster } from '../../kit/cluster.ts'
import { type Game, verdict } from '../../kit/game.ts'
import { gameFigure, type PictureProps } from '../../kit/game-figure.tsx'
import { Area, Canvas, Label, Line, NodeCircle, Pill, Seal } from '../../kit/shapes.tsx'

const faults = {
  crash: { action: 'Crash node 1', text: 'Node 1 {fault:crashes}. It tells nobody.' },
  pause: { action: 'Pause it', text: 'Node 1 {fault:pauses}, as a busy computer sometimes does.' },
  cut: { action: 'Cut the link', text: 'You {fault:cut the link}. Both nodes keep running.' },
}
const shownIntervals = 8

export interface State {
  readonly cluster: Cluster<FailureDetector, DetectorMessage>
  fault: keyof typeof faults | undefined
  /** For each heartbeat interval so far, whether node 0 received one. */
  readonly heard: boolean[]
  narration: string
}

const isSuspected = ({ cluster }: State) => cluster.node(0).suspects.has(1)
const isFalseAlarm = (state: State) => isSuspected(state) && state.fault !== 'crash'

/** Lets one heartbeat interval pass. */
function wait(state: State): void {
  const { cluster, fault } = state
  const running = fault === 'crash' || fault === 'pause' ? [0] : [0, 1]
  for (let tick = 0; tick < cluster.node(0).parameters.heartbeatTicks; tick += 1)
    for (const id of running) cluster.timeout(id, 'tick')
  state.heard.push(fault === undefined && cluster.deliverAll() > 0)
  cluster.drop()
}

function viewText(state: State): string {
  if (state.heard.at(-1)) return 'A heartbeat arrives, so node 0 trusts node 1.'
  return isSuspected(state)
    ? 'The timeout has expired, so **node 0 suspects node 1**.'
    : 'No heartbeat arrives. Node 0 keeps waiting.'
}

const game: Game<State> = {
  title: 'Make node 0 suspect a node that has not crashed',
  goal: 'Pause node 1, and let time pass. Does a crash look any different to node 0?',
  start() {
    const cluster = new Cluster<FailureDetector, DetectorMessage>({
      nodeClass: FailureDetector,
      nodes: 2,
    })
    const state = {
      cluster,
      fault: undefined,
      heard: [],
      narration: 'Node 1 sends a heartbeat every 100 ms, and node 0 trusts it.',
    }
    wait(state)
    wait(state)
    return state
  },
  moves: ({ fault }) => [
    'wait',
    ...(fault ? (fault === 'crash' ? [] : ['repair']) : Object.keys(faults)),
  ],
  play(state, move) {
    if (move === 'wait') wait(state)
    else state.fault = move === 'repair' ? undefined : (move as State['fault'])
    if (move === 'crash') state.cluster.crash(1)
    if (move === 'repair') state.narration = 'Node 1 can be heard again.'
    else if (move !== 'wait' && state.fault) state.narration = faults[state.fault].text
    else
      state.narration = `${viewText(state)}${isFalseAlarm(state) ? ' It is wrong, but a crash would have looked exactly the same.' : ''}`
  },
  next: () => 'wait',
  narration: (state, viewer) => (viewer === undefined ? state.narration : viewText(state)),
  verdicts: (state) => [
    verdict('No running node is suspected', isFalseAlarm(state) && 'A running node is suspected'),
  ],
  isWon: isFalseAlarm,
  solution: { moves: 'pause wait wait' },
  viewers: { noun: 'node', nodes: [0] },
}

function Picture({ state, viewer, isNarrow }: PictureProps<State>) {
  const [width, margin] = isNarrow ? [358, 56] : [704, 150]
  const [own, other] = [
    { x: margin, y: 36 },
    { x: width - margin, y: 36 },
  ]
  const fault = viewer === undefined ? state.fault : undefined
  const status =
    viewer === undefined
      ? fault === 'crash'
        ? 'crashed'
        : fault === 'pause'
          ? 'paused'
          : 'running'
      : 'unknown'
  const heard = state.heard.slice(-shownIntervals)
  return (
    <Canvas
      isNarrow={isNarrow}
      height={164}
      label="Two nodes, and the heartbeats that node 0 has received"
    >
      {viewer !== undefined && (
        <Area kind="hidden" x={margin + 56} y={0} width={width - margin - 56} height={94} />
      )}
      <Line from={other} to={{ ...own, x: own.x + 28 }} isDotted hasArrow />
      {viewer === undefined && fault === undefined && (
        <Pill x={width / 2} y={36} text="heartbeat" />
      )}
      {fault === 'cut' && <Pill x={width / 2} y={36} tone="fault" fill="dashed" text="cut" />}
      <NodeCircle {...own} radius={24} text={0} />
      <NodeCircle
        {...other}
        radius={24}
        text={1}
        isDown={fault === 'crash'}
        tone={fault === 'pause' ? 'fault' : 'ink'}
        fill={viewer === undefined ? 'outline' : 'dashed'}
      />
      <Label x={own.x} y={78} kind="strong" text={isSuspected(state) ? 'suspects 1' : 'trusts 1'} />
      <Label
        x={other.x}
        y={78}
        tone={fault === 'crash' || fault === 'pause' ? 'fault' : undefined}
        text={status}
      />
      <Label
        x={margin - 40}
        y={114}
        anchor="start"
        kind="small"
        text={`Heartbeats at node 0, after ${100 * state.heard.length} ms`}
      />
      {heard.map((hasArrived, index) => (
        <Seal
          key={index}
          x={margin - 24 + 40 * index}
          y={144}
          radius={15}
          tone="muted"
          text={hasArrived ? '1' : undefined}
        />
      ))}
    </Canvas>
  )
}

function Actions({ state, play, hasBegun }: PictureProps<State>) {
  return (
    <>
      <Button kind="primary" onClick={() => play(hasBegun ? 'wait' : 'pause')}>
        {hasBegun ? 'Let 100 ms pass' : 'Pause node 1'}
      </Button>
      {hasBegun &&
        Object.entries(faults).map(([move, { action }]) =>
          move === state.fault && move !== 'crash' ? (
            <Button key={move} onClick={() => play('repair')}>
              {move === 'pause' ? 'Resume it' : 'Heal the link'}
            </Button>
          ) : (
            <Button key={move} onClick={state.fault === undefined && (() => play(move))}>
              {action}
            </Button>
          ),
        )}
    </>
  )
}

/** A real failure detector, and three faults that look alike to it. */
export const silence = gameFigure(game, { Picture, Actions })
