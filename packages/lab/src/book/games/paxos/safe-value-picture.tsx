import type { NodeId } from '@quorate/protocol-api'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { RichText } from '../../kit/rich-text.tsx'
import { Area, Box, Canvas, Label, NodeCircle, Pill, Seal } from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { tallyOf, voteOf } from './paxos-nodes.ts'
import { ownBallot, reportOf, type SafeValueState } from './safe-value.ts'
import { Tally } from './tally.tsx'

type Props = PictureProps<SafeValueState>

const layouts = {
  wide: { firstColumn: 142, columnWidth: 98 },
  narrow: { firstColumn: 79, columnWidth: 62 },
}
const rowOf = (ballot: number) => 62 + 64 * ballot

export function SafeValuePicture(props: Props) {
  const { state, play, isNarrow } = props
  const { cluster, asked, proposed } = state
  const { firstColumn, columnWidth } = isNarrow ? layouts.narrow : layouts.wide
  const columnOf = (id: NodeId) => firstColumn + columnWidth * id
  const first = Math.min(...asked)
  const slide = (to: number) => play(`from${Math.max(0, Math.min(2, Math.round(to)))}`)
  const title = proposed ? 'The majority you asked' : 'The majority you ask'
  return (
    <Canvas isNarrow={isNarrow} height={312} label="The votes of five acceptors in three ballots">
      {cluster.nodes.map((id) => (
        <g key={id}>
          <Area
            kind={asked.includes(id) ? 'visible' : 'hidden'}
            x={columnOf(id) - columnWidth / 2}
            y={38}
            width={columnWidth - 1}
            height={250}
          />
          <Target
            label={`Ask acceptor ${id}`}
            onPress={!proposed && !asked.includes(id) && (() => play(`ask${id}`))}
          >
            <NodeCircle
              x={columnOf(id)}
              y={68}
              radius={18}
              tone={asked.includes(id) ? 'ink' : 'muted'}
              text={id}
            />
          </Target>
        </g>
      ))}
      {[1, 2, ownBallot].map((ballot) => (
        <Row key={ballot} {...props} {...{ ballot, columnOf, columnWidth }} />
      ))}
      <Moving x={columnOf(Math.min(first, 2) + 1)} y={16}>
        <Target
          label={`${title}: move it`}
          onPress={!proposed && (() => slide((first + 1) % 3))}
          onDrop={(_, offset) => slide(first + offset.x / columnWidth)}
          isHorizontal
        >
          <Box x={0} y={0} width={3 * columnWidth} height={30} text={title} />
        </Target>
      </Moving>
      {props.isUntouched && (
        <Label
          x={columnOf(2) - 16}
          y={301}
          kind="hint"
          text="Drag the bar, or press a grey acceptor."
        />
      )}
    </Canvas>
  )
}

function Row(
  props: Props & {
    readonly ballot: number
    readonly columnOf: (id: NodeId) => number
    readonly columnWidth: number
  },
) {
  const { state, isNarrow, ballot, columnOf, columnWidth } = props
  const { cluster, asked } = state
  const y = rowOf(ballot)
  const isShown = ballot === ownBallot || !state.hidesVotes || state.proposed !== undefined
  const { value, isChosen } = tallyOf(cluster, ballot)
  const cell = (id: NodeId) => {
    const [x, vote, report] = [columnOf(id), voteOf(cluster, id, ballot), reportOf(state, id)]
    if (!isShown) return <Label x={x} y={y} text="?" />
    if (vote)
      return (
        <>
          <Box
            x={x}
            y={y}
            width={columnWidth - 8}
            height={50}
            tone={vote}
            fill={isChosen ? 'tinted' : 'dashed'}
          />
          <Seal x={x} y={y} radius={19} tone={value} text={vote} />
        </>
      )
    if (ballot !== ownBallot || !report || !asked.includes(id))
      return <Label x={x} y={y} kind="small" text={ballot === ownBallot ? '–' : 'no vote'} />
    return isNarrow ? (
      <Pill
        x={x}
        y={y}
        width={56}
        tone={report.value}
        text={report.value}
        detail={`in ${report.ballot}`}
      />
    ) : (
      <Pill
        x={x}
        y={y}
        width={92}
        tone={report.value}
        text={`I voted ${report.value}`}
        detail={`in ballot ${report.ballot}`}
      />
    )
  }
  const name = `Ballot${isNarrow ? '\n' : ' '}${ballot}${ballot === ownBallot && !isNarrow ? '\nis yours' : ''}`
  return (
    <>
      <Label x={0} y={name.includes('\n') ? y - 9 : y} anchor="start" kind="strong" text={name} />
      {cluster.nodes.map((id) => (
        <g key={id}>{cell(id)}</g>
      ))}
      {isShown && !isNarrow && <Tally cluster={cluster} ballot={ballot} x={648} y={y} />}
    </>
  )
}

export function Proposals({ state, play }: Props) {
  return (
    <>
      {(['A', 'B'] as const).map((value) => (
        <Button key={value} kind="primary" onClick={!state.proposed && (() => play(value))}>
          <RichText text={`Propose {${value}}`} />
        </Button>
      ))}
    </>
  )
}
