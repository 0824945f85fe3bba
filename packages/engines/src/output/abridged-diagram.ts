import { type MessageDiagram, textDiagram } from '@quorate/core/diagram'

/** With its heading, a failure's report then has about 80 lines, which a reader can still take in. */
const maxLines = 70

/** A diagram as a report shows it: abridged to what explains the violation. */
export function abridgedLines(diagram: MessageDiagram, columns: number): string[] {
  return textDiagram(diagram, { columns, maxLines })
}
