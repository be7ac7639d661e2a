{{ fromYamlArray .Values.nobody | first | get "name" }}
