import { type DesignAxes, designAxes } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { realSystems } from '@quorate/protocols/real-systems'
import { table } from './markdown-table.ts'

const axes = Object.keys(designAxes) as (keyof DesignAxes)[]

/** The protocols and the real systems on the design axes, from their declarations. */
export function mapPage(): string {
  return `# Map: protocols and real systems by their design

Each protocol answers five questions about its design, and the first table has a column for each question.
[The lab](../learn/lab.md) draws the same map. Some answers need an explanation:

- A *stable leader* remains the proposer until it fails.
- If *anyone* proposes, a node proposes whenever it likes.
- If *everyone* proposes, all nodes propose in every round.
- *Economic* finality means that a block can be undone only if a third of the stake breaks a rule, and is slashed for
  breaking it.
- The two Byzantine generals algorithms *fork* when the network splits. They assume that every message arrives in time,
  so a partition makes the nodes disagree.

## Protocols

${protocolTable().join('\n')}

## Real systems

Each system is listed with the protocol that it resembles most. The system has the same answers as that protocol in the
table above, except for the answers in the column "other answers". For example, Algorand has "stake, secret lottery"
there: "stake" replaces Tendermint's answer to "what a vote is", and "secret lottery" replaces its answer to "who
proposes". The name of each system links to a description by its makers.

${systemTable().join('\n')}
`
}

function protocolTable(): string[] {
  return table(
    ['protocol', ...axes.map((axis) => designAxes[axis].question)],
    catalogue.flatMap(({ name, axes: own }) =>
      own ? [[`\`${name}\``, ...axes.map((axis) => own[axis])]] : [],
    ),
  )
}

function systemTable(): string[] {
  return table(
    ['system', 'nearest protocol', 'other answers', 'what differs'],
    realSystems.map(({ name, nearest, axes: own = {}, differences, source }) => [
      `[${name}](${source})`,
      `\`${nearest}\``,
      Object.values(own).join(', '),
      differences,
    ]),
  )
}
