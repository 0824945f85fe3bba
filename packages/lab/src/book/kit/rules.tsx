import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Button } from '../controls.tsx'
import type { Rule } from './game.ts'
import { Switch } from './game-controls.tsx'
import type { Replay } from './replay.ts'
import { RichText } from './rich-text.tsx'
import type { GameControl } from './use-game.ts'

interface RulesProps<State> {
  readonly control: GameControl<State>
}

/** The first step of "Break it". Once a rule is chosen, the others make room for the picture. */
export function RuleChoice<State>({ control }: RulesProps<State>) {
  const { playthrough, chosenRules } = control.session
  const { rules = [], rulesNote = 'With all of them on, you cannot win.' } = playthrough.game
  const [ruleOff] = playthrough.rulesOff
  const isChosen = chosenRules.length > 0
  return (
    <fieldset class={isChosen ? 'game-rules is-chosen' : 'game-rules is-open'}>
      <legend class={isChosen ? 'unseen' : undefined}>
        <b>{isChosen ? 'The rule.' : 'First, turn off one rule.'}</b> {!isChosen && rulesNote}
      </legend>
      {(isChosen ? chosenRules : rules).map((rule) => (
        <RuleSwitch key={rule.name} control={control} rule={rule}>
          {!isChosen && <small class="game-difficulty">{rule.difficulty}</small>}
        </RuleSwitch>
      ))}
      {isChosen && (
        <Button kind="quiet" onClick={control.chooseAgain}>
          Choose another rule
        </Button>
      )}
      {ruleOff && !control.session.beatenRule && (
        <Hints key={ruleOff.name} rule={ruleOff} hasMoved={playthrough.moves.length > 0} />
      )}
    </fieldset>
  )
}

/** The switch of a figure with a single rule, which the reader first tries to beat. */
export function OnlyRule<State>({ control }: RulesProps<State>) {
  const { game } = control.session.playthrough
  return (
    <fieldset class="game-rules">
      <legend>
        <b>The rules.</b>{' '}
        {control.session.beatenRule ? (
          <b>Turn the rule back on, and see where it blocks this attack.</b>
        ) : (
          game.rulesNote
        )}
      </legend>
      {game.rules?.map((rule) => (
        <RuleSwitch key={rule.name} control={control} rule={rule} />
      ))}
    </fieldset>
  )
}

/** @param props.children shown under the rule, until it is solved */
function RuleSwitch<State>(
  props: RulesProps<State> & { readonly rule: Rule; readonly children?: ComponentChildren },
) {
  const { session, toggleSwitch } = props.control
  const { name, label } = props.rule
  return (
    <Switch isOn={!session.playthrough.switched.has(name)} onToggle={() => toggleSwitch(name)}>
      <span class="game-rule">{label}</span>{' '}
      {session.solved.includes(name) ? <small>✓ solved</small> : props.children}
    </Switch>
  )
}

/** What the reader should do after a win. */
export function ReplayOffer<State>({ control, rule }: RulesProps<State> & { readonly rule: Rule }) {
  return (
    <p class="figure-controls game-actions">
      <Button kind="primary" onClick={() => control.toggleSwitch(rule.name)}>
        Turn the rule back on
      </Button>
      See where it blocks your attack.
    </p>
  )
}

/** What "Break it" offers at its bottom: the next rule after the replay, and a link to the moves. */
export function RuleTools<State>({ control, name }: RulesProps<State> & { readonly name: string }) {
  const { playthrough, endedReplay } = control.session
  const { address, isShown } = playthrough
  const url = new URL(`?${name}=${address}#figure-${name}`, location.href)
  return (
    <>
      {endedReplay?.kind === 'blocked' && (
        <p class="figure-controls game-next-rule">
          <Button kind="primary" onClick={control.chooseAgain}>
            Choose another rule
          </Button>
        </p>
      )}
      <CopyLink key={url.href} url={url.href} isShown={isShown} />
    </>
  )
}

/** One hint at a time, above the picture, so that a phone shows the hint together with what it is about. */
function Hints({ rule: { hints }, hasMoved }: { readonly rule: Rule; readonly hasMoved: boolean }) {
  const [shown, setShown] = useState<{ readonly index: number; readonly isLate: boolean }>()
  const next = shown ? (shown.index + 1) % hints.length : 0
  const hint = shown && hints[shown.index]
  return (
    <>
      <Button onClick={() => setShown({ index: next, isLate: next === 0 && hasMoved })}>
        {!shown ? 'Give me a hint' : next > 0 ? 'Next hint' : 'First hint'}
      </Button>
      <div class="game-hints" aria-live="polite">
        {hint && (
          <p>
            <b>
              Hint {shown.index + 1} of {hints.length}.
            </b>{' '}
            <RichText text={hint} />
            {shown.isLate && hasMoved && ' (The hints begin from “Start again”.)'}
          </p>
        )}
      </div>
    </>
  )
}

/** Shows the address as text if the browser does not allow copying. */
function CopyLink({ url, isShown }: { readonly url: string; readonly isShown: boolean }) {
  const [result, setResult] = useState<'copied' | 'refused'>()
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(url)
      setResult('copied')
    } catch {
      setResult('refused')
    }
  }
  const purpose = isShown ? 'It says that you used “Show me”.' : 'It replays your moves.'
  return (
    <p class="game-link">
      <Button kind="quiet" onClick={copy}>
        Copy link
      </Button>{' '}
      <span role="status">{result === 'copied' ? 'Copied.' : result ? url : purpose}</span>
    </p>
  )
}

/** Why a rule has blocked the attack, and the lines of the protocol that did it. */
export function Lesson({ replay: { rule, withoutRule } }: { readonly replay: Replay }) {
  return (
    <div class="game-lesson">
      {withoutRule && (
        <p>
          <b>Without the rule:</b> <RichText text={withoutRule} />
        </p>
      )}
      <p>
        <b>{rule.label}.</b> <RichText text={rule.lesson} />
      </p>
      {rule.code.map(({ file, lines }, index) => (
        <div key={lines.join()}>
          {file !== rule.code[index - 1]?.file && <small>From Quorate’s protocols/{file}</small>}
          <code>
            {lines.map((line, number) => (
              <span key={number} class={/^\s*(\/[/*]|\*|…)/.test(line) ? 'is-comment' : undefined}>
                {line}
              </span>
            ))}
          </code>
        </div>
      ))}
    </div>
  )
}
