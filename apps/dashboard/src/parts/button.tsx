/** Buttons and fields. */
import type { ComponentProps, ReactNode } from 'react';
import styles from './button.module.css';

/** `main`: what the page is for. `danger`: cannot be undone, or cuts traffic off. */
export type ButtonKind = 'usual' | 'main' | 'danger';

/** The second click of a double click does nothing, because another button may have moved under the pointer by then. */
export const Button = ({
  kind = 'usual',
  className = '',
  type = 'button',
  onClick,
  ...rest
}: ComponentProps<'button'> & { readonly kind?: ButtonKind }): ReactNode => (
  <button
    type={type}
    className={`${styles.button} ${styles[kind] ?? ''} ${className}`}
    onClick={(event) => (event.detail > 1 ? event.preventDefault() : onClick?.(event))}
    {...rest}
  />
);

/** For a link that looks like a button. */
export const BUTTON_CLASS = styles.button ?? '';

/** Links or buttons that choose among a few values. */
export const Segments = ({ label, children }: { readonly label: string; readonly children: ReactNode }): ReactNode => (
  <div className={styles.segments} role="group" aria-label={label}>
    {children}
  </div>
);

/** A text field with its label above. */
export const Field = ({ label, ...rest }: ComponentProps<'input'> & { readonly label: string }): ReactNode => (
  <label className={styles.field}>
    <span>{label}</span>
    <input {...rest} />
  </label>
);

interface SelectProps extends ComponentProps<'select'> {
  readonly label: string;
  readonly options: readonly (readonly [value: string | number, text: string])[];
}

/** A drop-down with its label above. */
export const Select = ({ label, options, ...rest }: SelectProps): ReactNode => (
  <label className={styles.field}>
    <span>{label}</span>
    <select {...rest}>
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  </label>
);
