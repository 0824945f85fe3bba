/** The commands and flags that can follow `quorate`. */
export interface Completion {
  readonly commands: readonly {
    readonly name: string
    readonly what: string
    readonly flags: readonly {
      readonly name: string
      readonly what: string
      readonly takesValue: boolean
    }[]
  }[]
  readonly protocols: readonly string[]
}

export type Shell = 'bash' | 'zsh' | 'fish'

/** The script of each shell. */
export const scripts: { readonly [shell in Shell]: (completion: Completion) => string } = {
  bash({ commands, protocols }) {
    const cases = commands.map(
      ({ name, flags }) => `      ${name}) words='${flags.map((flag) => flag.name).join(' ')}' ;;`,
    )
    return `_quorate() {
  local word="\${COMP_WORDS[COMP_CWORD]}" words='${protocols.join(' ')}'
  if [ "$COMP_CWORD" = 1 ]; then
    words='${commands.map(({ name }) => name).join(' ')}'
  elif [[ "$word" == -* ]]; then
    words=
    case "\${COMP_WORDS[1]}" in
${cases.join('\n')}
    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o bashdefault -o default -F _quorate quorate
`
  },

  zsh({ commands, protocols }) {
    const described = (name: string, what: string) =>
      quoted(`${name.replaceAll(':', '\\:')}:${what}`)
    const cases = commands.map(({ name, flags }) => {
      const words = flags.map((flag) => described(flag.name, flag.what))
      return `      ${name}) words=(${words.join(' ')}) ;;`
    })
    return `#compdef quorate
_quorate() {
  local -a words_of_command=("\${words[@]}") words
  local word="\${words_of_command[CURRENT]}"
  if (( CURRENT == 2 )); then
    words=(${commands.map(({ name, what }) => described(name, what)).join(' ')})
    _describe command words
  elif [[ "$word" == -* ]]; then
    case "\${words_of_command[2]}" in
${cases.join('\n')}
    esac
    _describe flag words
  else
    words=(${protocols.join(' ')})
    _describe protocol words
    _files
  fi
}
compdef _quorate quorate
`
  },

  fish({ commands, protocols }) {
    const lines = commands.flatMap(({ name, what, flags }) => [
      `complete -c quorate -n __fish_use_subcommand -f -a ${name} -d ${quoted(what)}`,
      ...flags.map(
        (flag) =>
          `complete -c quorate -n '__fish_seen_subcommand_from ${name}' -l ${flag.name.slice(2)}${flag.takesValue ? ' -r' : ''} -d ${quoted(flag.what)}`,
      ),
    ])
    const anywhere = `complete -c quorate -n 'not __fish_use_subcommand' -a '${protocols.join(' ')}'`
    return `${[...lines, anywhere].join('\n')}\n`
  },
}

function quoted(text: string): string {
  return `'${text.replaceAll(`'`, `'\\''`)}'`
}
