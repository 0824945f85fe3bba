/** The replicas' state machine. Each write goes into it as well as into the key-value store. */
export const machine = {
  state: { keys: new Set<string>() },
  commands: { add: (state: { keys: Set<string> }, key: string) => void state.keys.add(key) },
}
