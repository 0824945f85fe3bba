import { fail } from './script-fault.ts'
import { encodeNumber } from './script-number.ts'

const falseItem = new Uint8Array(0)
const trueItem = Uint8Array.of(1)

/** The stack of a running script. Its items never change: they are replaced. */
export class ScriptStack {
  readonly items: Uint8Array[]

  constructor(items: readonly Uint8Array[] = []) {
    this.items = [...items]
  }

  get size(): number {
    return this.items.length
  }

  push(item: Uint8Array): void {
    this.items.push(item)
  }

  pushNumber(value: number): void {
    this.items.push(encodeNumber(value))
  }

  pushBoolean(value: boolean): void {
    this.items.push(value ? trueItem : falseItem)
  }

  /** Takes away the `count` items on top, and returns them with the uppermost last. */
  take(count: number): Uint8Array[] {
    if (this.items.length < count) fail('INVALID_STACK_OPERATION')
    return this.items.splice(this.items.length - count)
  }

  pop(): Uint8Array {
    return this.items.pop() ?? fail('INVALID_STACK_OPERATION')
  }

  /** The item on top, which stays. */
  get top(): Uint8Array {
    return this.items.at(-1) ?? fail('INVALID_STACK_OPERATION')
  }
}
