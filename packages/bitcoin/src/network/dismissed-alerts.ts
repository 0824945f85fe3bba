import type { StoredNode } from './stored-node.ts'

/** Beyond this number, the alert that was dismissed first returns. */
const maxDismissed = 1_000

/** The undone payments whose alerts the owner has dismissed. The node's settings keep them across a restart. */
export class DismissedAlerts {
  readonly #stored: StoredNode

  constructor(stored: StoredNode) {
    this.#stored = stored
  }

  /** The txids of the payments. */
  get all(): readonly string[] {
    return this.#stored.settings.dismissedAlerts ?? []
  }

  /** @throws WriteRefused */
  add(id: string): void {
    if (this.all.includes(id)) return
    try {
      this.#stored.save({ dismissedAlerts: [...this.all, id].slice(-maxDismissed) })
    } catch (error) {
      throw this.#stored.directory.logs.refusal(error)
    }
  }

  /** Forgets the payments that count again, so that each gets a new alert if it is undone again. */
  prune(): void {
    const dismissedAlerts = this.all.filter((id) => !this.#stored.node.transaction(id))
    if (dismissedAlerts.length === this.all.length) return
    try {
      this.#stored.save({ dismissedAlerts })
    } catch {
      // A full disk must not stop the node over an alert. A later call prunes the list.
    }
  }
}
