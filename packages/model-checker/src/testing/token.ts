import { machine, oneOf, union } from '@quorate/protocol-api'

/** Nodes pass a token back and forth forever. A node that has had it may declare itself done at any time. */
export class Token extends machine({
  state: { phase: oneOf('playing', 'done') },
  message: union({ token: {} }),
  record: union({ none: {} }),
  command: union({ none: {} }),
  timers: ['enough'],
  parameters: {},
}) {
  start(): void {
    if (this.host.self === 0) this.pass()
  }

  apply(_record: { readonly kind: 'none' }): void {}

  propose(_command: { readonly kind: 'none' }): void {}

  receive(): void {
    this.host.setTimer('enough', 1)
    this.pass()
  }

  timeout(_timer: 'enough'): void {
    this.phase = 'done'
  }

  pass(): void {
    for (const peer of this.host.peers) this.host.send(peer, { kind: 'token' })
  }
}

/** Never declares itself done. */
export class NeverDone extends Token {
  override timeout(_timer: 'enough'): void {
    this.host.setTimer('enough', 1)
  }
}
