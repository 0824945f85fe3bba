import { Button } from '../controls.tsx'
import { protocolNames, protocolTitles } from './network/actions.ts'
import { type SandboxControl, siteAddress } from './use-session.ts'

/** What follows a solved challenge: where it can be won, and how to go on. */
export function Lesson({ control }: { readonly control: SandboxControl }) {
  const { session, change } = control
  const { challenge, isLastChallenge } = session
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
          <p>
            To do the same with real processes,{' '}
            <SiteLink path="manual/install.html" text="install Quorate" /> and{' '}
            <SiteLink path="manual/learn/bitcoin-network.html" text="start a currency" /> of your
            own:
          </p>
          <code>npx quorate up bitcoin</code>
        </>
      ) : (
        <Button onClick={() => change(() => session.nextChallenge())}>Next challenge</Button>
      )}
    </div>
  )
}

function SiteLink({ path, text }: { readonly path: string; readonly text: string }) {
  const href = siteAddress(path)
  return href ? <a href={href}>{text}</a> : text
}
