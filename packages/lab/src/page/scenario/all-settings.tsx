import {
  isRepeatable,
  nameOf,
  type Setting,
  type SettingField,
  settingFields,
  settings as table,
} from '@quorate/jobs/settings'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { SettingText as GivenSetting } from '../../setting-texts.ts'
import type { Edits } from '../../state/edits.ts'

/** A form with every scenario setting, named as on the command line. */
export default function AllSettings({
  edits,
  onClose,
}: {
  readonly edits: Edits
  readonly onClose: () => void
}) {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  const given = edits.settings.value
  const unlisted = given.filter(([name]) => ['version', 'exact', 'drawn'].includes(name))
  return (
    <dialog ref={dialog} class="all-settings" aria-labelledby="settings-title" onClose={onClose}>
      <form
        method="dialog"
        onSubmit={(event) => {
          if (event.submitter?.getAttribute('value') === 'run')
            edits.change([...settingsIn(new FormData(event.currentTarget)), ...unlisted])
        }}
      >
        <h2 id="settings-title">All settings</h2>
        <p class="key">
          These are the flags of the command line. An empty field has its default value.
        </p>
        <div class="fields">
          {settingFields.map((field) => (
            <Field key={field} field={field} given={given} />
          ))}
        </div>
        <p class="buttons">
          <button type="submit" class="primary" value="run">
            Run
          </button>
          <button type="submit" value="close" formNoValidate>
            Cancel
          </button>
        </p>
      </form>
    </dialog>
  )
}

function Field({
  field,
  given,
}: {
  readonly field: SettingField
  readonly given: readonly GivenSetting[]
}) {
  const name = nameOf(field)
  if (name === undefined) return null
  const setting: Setting = table[field]
  const texts = given.filter(([other]) => other === name).map(([, text]) => text)
  const hint = `hint-${name}`
  return (
    <div class="field">
      <label for={`setting-${name}`}>{name.replaceAll('-', ' ')}</label>
      <Control
        name={name}
        setting={setting}
        isList={isRepeatable(field)}
        texts={texts}
        hint={hint}
      />
      <p id={hint} class="key">
        {setting.what}
      </p>
    </div>
  )
}

function Control({
  name,
  setting,
  isList,
  texts,
  hint,
}: {
  readonly name: string
  readonly setting: Setting
  readonly isList: boolean
  readonly texts: readonly string[]
  readonly hint: string
}) {
  const common = { name, id: `setting-${name}`, 'aria-describedby': hint }
  if (setting.kind === 'switch')
    return (
      <input {...common} type="checkbox" defaultChecked={texts.some((text) => text !== 'false')} />
    )
  if (setting.kind === 'choice')
    return (
      <select {...common} value={texts[0] ?? ''}>
        <option value="">default</option>
        {setting.choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
    )
  if (isList)
    return <textarea {...common} rows={Math.max(1, texts.length)} defaultValue={texts.join('\n')} />
  return <input {...common} defaultValue={texts[0] ?? ''} />
}

/** The form's non-empty settings. A list has one value per line. */
function settingsIn(form: FormData): GivenSetting[] {
  return [...form].flatMap(([name, value]): GivenSetting[] => {
    if (typeof value !== 'string' || value.trim() === '') return []
    if (value === 'on') return [[name, '']]
    return value
      .split('\n')
      .map((text) => text.trim())
      .filter((text) => text !== '')
      .map((text): GivenSetting => [name, text])
  })
}
