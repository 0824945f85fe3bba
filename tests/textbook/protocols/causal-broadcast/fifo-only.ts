// FIFO order is weaker than causal order (Hadzilacos and Toueg 1994). If a node waits only for the earlier messages of
// the same sender, it can deliver an answer before the question.
import { defineProtocol } from 'quorate'
import { CausalBroadcast, declaration, type Pending } from './causal-broadcast.ts'

class FifoBroadcast extends CausalBroadcast {
  override canDeliver({ from, past }: Pending) {
    return past[from]! <= this.clock[from]!
  }
}

export default defineProtocol({ ...declaration, name: 'fifo-broadcast', node: FifoBroadcast })
