import { protocolNames, protocolTitles } from './network/actions.ts'
import { HintedButton } from './sandbox-controls.tsx'
import type { SandboxControl } from './use-session.ts'

/** What follows a solved challenge: where it can be won, and how to go on. */
export function Lesson(props: { readonly control: SandboxControl; readonly onNext: () => void }) {
  const { control, onNext } = props
  const { challenge, isLastChallenge } = control.session
  return (
    <div class="game-lesson">
      <p>
        <b>Solved.</b> Under which protocols can this challenge be won?
      </p>
      <ul>
        {protocolNames.map((protocol) => {
          const { canWin, why } = challenge.answers[protocol]
          return (
            <li key={protocol}>
              <b>
                {protocolTitles[protocol]}: {canWin ? 'yes' : 'no'}
              </b>
              , {why}
            </li>
          )
        })}
      </ul>
      {isLastChallenge ? (
        <>
          <p>
            So Nakamoto consensus lets anybody in, and keeps going. In return, a payment takes about
            an hour, and can still be undone.
          </p>
          <p>To do the same with real processes, start a currency of your own:</p>
          <code>npx quorate up bitcoin</code>
        </>
      ) : (
        <HintedButton control={control} name="next" onClick={onNext}>
          Next challenge
        </HintedButton>
      )}
    </div>
  )
}
