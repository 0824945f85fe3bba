/**
 * Message diagrams of runs and counterexamples, as text or SVG.
 * @module quorate/diagram
 */

export { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
export type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
export { type SvgDiagramOptions, svgDiagram } from '@quorate/reports/diagram/svg-diagram'
export { type TextDiagramOptions, textDiagram } from '@quorate/reports/diagram/text-diagram'
export { diagramOfRun, type RunDiagramOptions } from '@quorate/simulator/diagram/run-diagram'
