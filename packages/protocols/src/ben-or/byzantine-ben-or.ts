/**
 * Protocol B of Ben-Or's paper (1983), for Byzantine faults. It has higher thresholds than protocol A, so
 * that Byzantine nodes can never tip the outcome.
 *
 * Model: asynchronous, with reliable channels; up to t of n > 5t nodes are Byzantine.
 *   step 2    to propose v takes more than (n + t)/2 reports of v: then more than half of the honest
 *             nodes reported it, and no honest node proposes another value
 *   step 3a   to adopt v takes t + 1 proposals of it: one of them is honest
 *   step 3b   to decide v takes more than (n + t)/2 proposals of it: take away the t faulty senders, and
 *             the t nodes that another node does not wait for, and more than t are left, for n > 5t
 */

import { BenOr } from './ben-or.ts'

export class ByzantineBenOr extends BenOr {
  override get faulty(): number {
    return Math.floor((this.host.nodes.length - 1) / 5)
  }

  override mayPropose(reports: number): boolean {
    return 2 * reports > this.host.nodes.length + this.faulty
  }

  override mustAdopt(proposals: number): boolean {
    return proposals > this.faulty
  }

  override mayDecide(proposals: number): boolean {
    return 2 * proposals > this.host.nodes.length + this.faulty
  }
}
