import { Area, Box, Label, type Point } from '../kit/shapes.tsx'
import type { Value } from '../kit/values.ts'
import { otherPayment, payees } from './payees.ts'

export const copyHeight = 158

/** One copy of the bank's accounts, from its top left corner. */
export function BankCopy(
  props: Point & {
    readonly city: string
    readonly width: number
    /** The payment that arrived first. The other then finds Sam's account empty. */
    readonly first: Value | undefined
  },
) {
  const { x, y, city, width, first } = props
  const isWide = width > 250
  const slot = { width: width / 2 - 14, height: 32, y: 26 }
  const nameOf = (value: Value) => `${isWide ? '$100 ' : ''}to ${payees[value]}`
  const accounts = [
    { name: 'Sam', tone: 'ink', hasMoney: first === undefined },
    { name: payees.A, tone: 'A', hasMoney: first === 'A' },
    { name: payees.B, tone: 'B', hasMoney: first === 'B' },
  ] as const
  return (
    <g transform={`translate(${x} ${y})`}>
      <Area x={0} y={0} width={width} height={copyHeight} />
      <Box
        {...slot}
        x={width / 4 + 3}
        tone={first ?? 'muted'}
        fill={first ? 'solid' : 'dashed'}
        text={first && nameOf(first)}
      />
      <Box
        {...slot}
        x={(3 * width) / 4 - 3}
        tone="muted"
        fill={first ? 'outline' : 'dashed'}
        text={first && nameOf(otherPayment(first))}
      />
      {first && (
        <Label
          x={width / 4 + 3}
          y={55}
          kind="small"
          tone={first}
          text={isWide ? 'came first: paid' : 'paid'}
        />
      )}
      {first && (
        <Label
          x={(3 * width) / 4 - 3}
          y={55}
          kind="small"
          text={isWide ? 'too late: refused' : 'refused'}
        />
      )}
      {accounts.map(({ name, tone, hasMoney }, index) => {
        const column = (width * (index + 0.5)) / 3
        return (
          <g key={name}>
            <Label x={column} y={82} tone={hasMoney ? tone : 'muted'} text={name} />
            <Label
              x={column}
              y={107}
              kind={hasMoney ? (isWide ? 'large' : 'strong') : 'plain'}
              tone={hasMoney ? tone : 'muted'}
              text={hasMoney ? '$100' : '$0'}
            />
          </g>
        )
      })}
      <Label x={width / 2} y={140} kind="strong" text={`${city}’s copy`} />
    </g>
  )
}
