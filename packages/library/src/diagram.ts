/**
 * Message diagrams of runs and counterexamples, as text or SVG.
 * @module quorate/diagram
 */

export { diagramOfCounterexample } from './counterexample-diagram.ts'
export type { MessageDiagram } from './message-diagram.ts'
export { diagramOfRun, type RunDiagramOptions } from './run-diagram.ts'
export { type SvgDiagramOptions, svgDiagram } from './svg-diagram.ts'
export { type TextDiagramOptions, textDiagram } from './text-diagram.ts'
