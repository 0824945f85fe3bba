// The source text of the application's machine, before and after an edit.

export const commandNames = ['deposit', 'setPrice', 'grantBonus'] as const
export type CommandName = (typeof commandNames)[number]

export type Edit =
  | { readonly kind: 'meaning'; readonly command: CommandName; readonly amounts: 'all' | 'some' }
  | { readonly kind: 'reformat'; readonly command: CommandName }
  | { readonly kind: 'minify' }
  /** Changes a function that the command calls, and leaves the command's text as it is. */
  | { readonly kind: 'helper'; readonly command: CommandName }

/** Each value is what a command computed for the call with that id. It begins with the amount that was booked. */
export interface State {
  readonly records: Map<string, string>
  readonly prices: Map<number, [id: string, value: string]>
}

/** `setPrice` overwrites its earlier effects, so a hash of the state does not show how it ran before. */
const originals: Record<CommandName, string> = {
  deposit: `(state, id, amount) => {
      const booked = depositAmount(amount)
      state.total += booked
      state.records.set(id, booked + ' of ' + state.total)
      return state.records.get(id)
    }`,
  setPrice: `(state, id, amount) => {
      const booked = setPriceAmount(amount)
      state.prices.set(amount % 3, [id, String(booked)])
      return String(booked)
    }`,
  grantBonus: `(state, id, amount) => {
      const booked = grantBonusAmount(amount)
      state.bonuses += booked
      state.records.set(id, booked + ' of ' + state.bonuses)
      return state.records.get(id)
    }`,
}

export const isHarmless = ({ kind }: Edit) => kind === 'reformat' || kind === 'minify'

/** The commands whose text an edit changes. */
export function editedCommands(edit: Edit): readonly CommandName[] {
  if (edit.kind === 'minify') return commandNames
  return edit.kind === 'helper' ? [] : [edit.command]
}

function edited(text: string, edit: Edit): string {
  switch (edit.kind) {
    case 'meaning': {
      const factor = edit.amounts === 'all' ? '100' : '(amount > 7 ? 100 : 1)'
      return text.replace('booked = ', `booked = ${factor} * `)
    }
    case 'reformat':
      return text
        .replace('{\n', '{ // Books an amount.\n')
        .replace(/\)$/gm, ');')
        .replaceAll("'", '"')
        .replaceAll('  ', '\t')
    case 'minify':
      return text
        .replace(/\b(state|id|amount|booked)\b/g, (name) => name.charAt(0))
        .replace(/(?<!\{)\n/g, ';')
        .replace(/\s*([=+,;{}%]|=>)\s*/g, '$1')
    case 'helper':
      return text
  }
}

/** A module that exports `machine`. Without an edit, it is the original release. */
export function sourceOf(edit?: Edit): string {
  const commands = commandNames.map((name) => {
    const isEdited = edit && editedCommands(edit).includes(name)
    return `    ${name}: ${isEdited ? edited(originals[name], edit) : originals[name]},`
  })
  const helpers = commandNames.map((name) => {
    const isEdited = edit?.kind === 'helper' && edit.command === name
    return `const ${name}Amount = (amount) => ${isEdited ? '100 * amount' : 'amount'}`
  })
  return `${helpers.join('\n')}

export const machine = {
  state: { total: 0, bonuses: 0, records: new Map(), prices: new Map(), ballast: [] },
  commands: {
${commands.join('\n')}
    fill: (state, count) => {
      for (let i = 0; i < count; i += 1) state.ballast.push({ i, text: String(i).padEnd(100, '.') })
    },
  },
}
`
}
