import { call, codes, hasCode } from './node.ts'

/** A client of one of the key-value services. A key that does not exist reads as `initial`. */
export class KeyValueClient<Value> {
  readonly #service: string
  readonly #initial: Value

  constructor(service: 'lin-kv' | 'seq-kv', initial: Value) {
    this.#service = service
    this.#initial = initial
  }

  async read(key: string): Promise<Value> {
    try {
      return (await call<{ value: Value }>(this.#service, { type: 'read', key })).value
    } catch (error) {
      if (hasCode(error, codes.noSuchKey)) return this.#initial
      throw error
    }
  }

  async write(key: string, value: Value): Promise<void> {
    await call(this.#service, { type: 'write', key, value })
  }

  /** Changes a value atomically, and returns the new one. `change` runs again after each conflict. */
  async update(key: string, change: (value: Value) => Value): Promise<Value> {
    for (;;) {
      const from = await this.read(key)
      const to = change(from)
      try {
        await call(this.#service, { type: 'cas', key, from, to, create_if_not_exists: true })
        return to
      } catch (error) {
        if (!hasCode(error, codes.mismatch)) throw error
      }
    }
  }

  /** A wrong `update`, for planted bugs: it overwrites whatever was written since its read. */
  async overwrite(key: string, change: (value: Value) => Value): Promise<Value> {
    const value = change(await this.read(key))
    await this.write(key, value)
    return value
  }
}
