/** Buttons and fields. */
import type { ComponentProps, ReactNode } from 'react';
import styles from './button.module.css';

/** `main`: what the page is for. `danger`: cannot be undone. `plain`: looks like a link. */
export type ButtonKind = 'usual' | 'main' | 'danger' | 'plain';

export const Button = ({
  kind = 'usual',
  className = '',
  type = 'button',
  ...rest
}: ComponentProps<'button'> & { readonly kind?: ButtonKind }): ReactNode => (
  <button type={type} className={`${styles.button} ${styles[kind]} ${className}`} {...rest} />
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
