import type { Violation } from '../model/index.ts'

/**
 * A safety checker that sees a mistake before it does harm. It reports the mistake only when the run
 * ends, so that a run in which the harm does follow goes on to show it.
 */
export abstract class DeferredChecker {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  private found: Violation | undefined

  finished(): void {
    this.violation = this.found
  }

  /** Keeps the first mistake. */
  protected report(message: string, nodes: Violation['nodes'], event: number): void {
    this.found ??= { property: this.property, message, nodes, events: [event] }
  }
}
