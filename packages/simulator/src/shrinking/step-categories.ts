import type { Micros } from '@quorate/protocol-api'
import type { Step } from '../simulation/steps/step.ts'

/** Whether a step belongs to a category. */
type StepCategory = (step: Step) => boolean

/**
 * Categories of steps that may be removable at once: those of one kind, client, node or link, the messages of
 * one kind, and the timeouts of one timer.
 */
export function categoriesOf(steps: readonly Step[]): StepCategory[] {
  const names = new Set(steps.flatMap((step) => namesOf(step)))
  return [...names].map((name) => (step) => namesOf(step).includes(name))
}

/** The names of a step's categories, the most general first. */
function namesOf(step: Step): string[] {
  const { kind } = step
  switch (kind) {
    case 'ask':
      return [kind, `client ${step.client}`, `node ${step.to}`]
    case 'deliver': {
      const link = `link ${step.from}>${step.to}`
      return [`node ${step.from}`, `node ${step.to}`, `${kind} ${step.message}`, link]
    }
    case 'answer':
      return [kind, `client ${step.client}`, `node ${step.from}`]
    case 'draw':
      return [kind, `node ${step.node}`]
    case 'timeout':
      return [`node ${step.node}`, `${kind} ${step.timer}`, `${kind} ${step.timer} ${step.node}`]
  }
}

export function isToItself(step: Step): boolean {
  return step.kind === 'deliver' && step.from === step.to
}

/** When a step happens; for a message, when it arrives. */
export function happensMicros(step: Step): Micros {
  return 'atMicros' in step ? step.atMicros : step.sentMicros + step.takesMicros
}

/** Steps in the order in which they happen. */
export function inOrder(steps: readonly Step[]): Step[] {
  return [...steps].sort((left, right) => happensMicros(left) - happensMicros(right))
}
