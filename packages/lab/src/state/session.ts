import { Edits } from './edits.ts'
import { FaultInjector } from './fault-injector.ts'
import type { PageAddress } from './page-address.ts'
import { Run } from './run.ts'

/** A run that the user can change. */
export class Session {
  readonly run = new Run()
  readonly edits: Edits
  readonly injector: FaultInjector

  /** @param onChange called with each changed scenario */
  constructor({ settings, atMicros }: PageAddress, onChange?: (address: PageAddress) => void) {
    this.edits = new Edits(settings, this.run.player, (address) => {
      onChange?.(address)
      this.run.start(address.settings, address.atMicros)
    })
    this.injector = new FaultInjector(this.edits)
    this.run.start(settings, atMicros)
  }

  close(): void {
    this.run.close()
  }
}
