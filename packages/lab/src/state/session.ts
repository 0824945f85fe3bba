import { textOf } from '../setting-texts.ts'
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
    let protocol = textOf(settings, 'protocol')
    this.edits = new Edits(settings, this.run.player, (address) => {
      onChange?.(address)
      const previous = protocol
      protocol = textOf(address.settings, 'protocol')
      // Otherwise the old protocol would stay on the screen under the new name while the new one loads.
      if (protocol !== previous) this.run.clear()
      this.run.start(address.settings, address.atMicros)
    })
    this.injector = new FaultInjector(this.edits, this.run.isBusy)
    this.run.start(settings, atMicros)
  }

  close(): void {
    this.run.close()
  }
}
