"""The pieces of HTML that a notebook displays. They take their text color from the notebook's theme."""

from html import escape


def frame(page: str, height_pixels: int) -> str:
    style = f"width:100%;height:{height_pixels}px;box-sizing:border-box;border:1px solid #8885;border-radius:8px"
    return f'<iframe title="The design\'s drawing" style="{style}" srcdoc="{escape(page)}"></iframe>'


def text(lines: str) -> str:
    # Without these classes, MathJax would read the text between two prices as a formula.
    paragraphs = "".join(f'<p style="margin:0 0 .4em">{escape(line)}</p>' for line in lines.splitlines())
    return f'<div class="tex2jax_ignore mathjax_ignore" style="flex:1 1 240px">{paragraphs}</div>'


def charts(svg: str, caption: str) -> str:
    picture = f'<div style="flex:0 1 400px;--bg:transparent">{svg}</div>'
    return f'<div style="display:flex;flex-wrap:wrap;gap:8px 24px">{picture}{text(caption)}</div>'
